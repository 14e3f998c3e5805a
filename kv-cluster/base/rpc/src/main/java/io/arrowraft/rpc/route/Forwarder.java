package io.arrowraft.rpc.route;

import com.google.protobuf.Message;
import io.arrowraft.proto.route.ProbeRequest;
import io.arrowraft.proto.route.ProbeResponse;
import io.arrowraft.proto.route.RoutesGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Forwards the calls that name another node in the header {@code tikv-forwarded-host} or {@code
 * pd-forwarded-host}, and responds to probes. Thread-safe.
 */
public final class Forwarder {
  static final RpcMethod<ProbeRequest, ProbeResponse> PROBE =
      RpcMethods.of(RoutesGrpc.getProbeMethod());

  /** The timeout of a unary call whose caller has set none. */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

  private final ForwardingQuota quota = new ForwardingQuota();
  private final RpcClient transport;
  private final ClusterNodes nodes;
  private final TimeSource time;
  private final Counter forwarded;

  /**
   * Creates a forwarder.
   *
   * @param transport sends calls directly, so that they take only one extra hop
   * @param nodes the only permitted targets
   */
  public Forwarder(RpcClient transport, ClusterNodes nodes, TimeSource time, MeterRegistry meters) {
    this.transport = transport;
    this.nodes = nodes;
    this.time = time;
    this.forwarded =
        Counter.builder("arrowraft_rpc_forwarded_calls_total")
            .description(
                "Number of calls and streams, except probes, that this node forwarded for callers"
                    + " that cannot reach their target")
            .register(meters);
  }

  /** Returns the services with forwarding, and the service for probes. */
  public List<RpcService> serve(List<RpcService> services) {
    RpcService probes =
        RpcService.named(RoutesGrpc.SERVICE_NAME)
            .unary(
                PROBE,
                (request, call) ->
                    CompletableFuture.completedFuture(ProbeResponse.getDefaultInstance()))
            .build();
    return Stream.concat(services.stream(), Stream.of(probes)).map(this::serve).toList();
  }

  private RpcService serve(RpcService service) {
    RpcService.Builder builder = RpcService.named(service.name());
    service.bindings().values().forEach(binding -> add(builder, binding));
    return builder.build();
  }

  private <Q, R> void add(RpcService.Builder builder, RpcService.Binding<Q, R> local) {
    RpcMethod<Q, R> method = local.method();
    if (local.unary() != null) {
      builder.unary(
          method,
          (request, call) -> {
            Optional<String> target = target(method, call);
            return target.isEmpty()
                ? local.unary().handle(request, call)
                : forward(target.get(), method, request, call);
          });
    } else {
      builder.stream(
          method,
          (responses, call) -> {
            Optional<String> target = target(method, call);
            return target.isEmpty()
                ? local.stream().accept(responses, call)
                : forward(target.get(), method, responses, call);
          });
    }
  }

  /** Returns the node that the call names, if any. Clients of TiKV's PD send a URL. */
  private Optional<String> target(RpcMethod<?, ?> method, RpcCall call) {
    String host = call.header(nodes.header()).orElse("");
    if (host.isEmpty()) {
      return Optional.empty();
    }
    String address = host.substring(host.lastIndexOf('/') + 1);
    if (!nodes.addresses().contains(address)) {
      throw new RpcException(
          RpcStatus.UNAVAILABLE,
          "Cannot forward to '%s', which is not a known node of this cluster. Use the address that the placement driver lists."
              .formatted(host));
    }
    if (!method.equals(PROBE)) {
      forwarded.increment();
    }
    return Optional.of(address);
  }

  /** Returns a client that sends the caller's identity and cluster id instead of this node's. */
  private RpcClient onBehalfOf(RpcCall call) {
    Map<String, String> headers = new TreeMap<>(ForwardedCaller.headers(call));
    call.header(ClusterIdentity.HEADER).ifPresent(id -> headers.put(ClusterIdentity.HEADER, id));
    return transport.withHeaders(() -> headers);
  }

  private Optional<Duration> timeout(RpcCall call) {
    // A timeout of zero would mean none.
    return call.deadline().map(deadline -> deadline.remaining(time).plusNanos(1));
  }

  private <Q, R> CompletableFuture<R> forward(
      String target, RpcMethod<Q, R> method, Q request, RpcCall call) {
    Runnable release = quota.acquire(call, ((Message) request).getSerializedSize());
    CompletableFuture<R> sent =
        onBehalfOf(call).call(target, method, request, timeout(call).orElse(DEFAULT_TIMEOUT));
    sent.whenComplete((response, failure) -> release.run());
    call.onCancel(() -> sent.cancel(false));
    return sent.exceptionallyCompose(
        failure ->
            CompletableFuture.failedFuture(
                Async.cause(failure) instanceof RpcException rpc ? forCaller(rpc) : failure));
  }

  private <Q, R> RpcReceiver<Q> forward(
      String target, RpcMethod<Q, R> method, RpcStream<R> caller, RpcCall call) {
    Runnable release = quota.acquire(call, 0);
    Side<R, Q> fromTarget = new Side<>();
    Side<Q, R> fromCaller = new Side<>();
    fromCaller.join(caller, fromTarget);
    fromTarget.other = fromCaller;
    RpcStream<Q> stream =
        onBehalfOf(call).open(target, method, timeout(call).orElse(Duration.ZERO), fromTarget);
    fromTarget.join(stream, fromCaller);
    fromTarget.requestNext();
    fromCaller.requestNext();
    call.onEnd(release);
    return fromCaller;
  }

  /** A status cannot express that a request was not sent, so it is reported as lost. */
  private static RpcException forCaller(RpcException failure) {
    return failure.isUnreached()
        ? new RpcException(RpcStatus.UNAVAILABLE, failure.getMessage(), failure)
        : failure;
  }

  /**
   * One of the two streams of a forwarded call. It requests a message only while the other stream
   * can send it, so a slow reader slows the sender instead of filling this node's memory.
   *
   * @param <I> the messages that this stream receives
   * @param <O> the messages that it sends
   */
  private static final class Side<I, O> implements RpcReceiver<I> {
    private final AtomicBoolean blocked = new AtomicBoolean();
    private volatile RpcStream<O> stream;
    private volatile Side<O, I> other;

    void join(RpcStream<O> own, Side<O, I> opposite) {
      stream = own;
      other = opposite;
    }

    void requestNext() {
      blocked.set(true);
      resume();
    }

    private void resume() {
      if (blocked.get() && other.stream.isReady() && blocked.compareAndSet(true, false)) {
        stream.request(1);
      }
    }

    @Override
    public void onMessage(I message) {
      other.stream.send(message);
      requestNext();
    }

    @Override
    public void onReady() {
      other.resume();
    }

    @Override
    public void onComplete() {
      other.stream.complete();
    }

    @Override
    public void onError(RpcException failure) {
      other.stream.fail(forCaller(failure));
    }
  }
}
