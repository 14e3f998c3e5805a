package io.arrowraft.rpc.route;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * An RPC client that sends its calls through another node of the cluster while the direct link to
 * their target is down. Thread-safe.
 */
public final class RoutedRpcClient implements RpcClient, RouteMonitor {
  private final Route.Shared shared;
  private final Predicate<RpcMethod<?, ?>> resent;
  private final Map<String, Route> routes;
  private final RpcClient direct;
  private final Supplier<Map<String, String>> headers;

  /**
   * Creates a client.
   *
   * @param nodes the nodes that may forward
   * @param resent selects the methods whose callers resend them after a failure. These calls are
   *     aborted when their route stalls
   * @param loop runs the failure detectors
   */
  public RoutedRpcClient(
      RpcClient transport,
      ClusterNodes nodes,
      Predicate<RpcMethod<?, ?>> resent,
      EventLoop loop,
      RandomGenerator random) {
    this.shared = new Route.Shared(transport, nodes, loop, random);
    this.resent = resent;
    this.routes = new ConcurrentHashMap<>();
    this.direct = transport;
    this.headers = Map::of;
  }

  private RoutedRpcClient(RoutedRpcClient base, Supplier<Map<String, String>> headers) {
    this.shared = base.shared;
    this.resent = base.resent;
    this.routes = base.routes;
    this.direct = shared.transport().withHeaders(headers);
    this.headers = headers;
  }

  @Override
  public RpcClient withHeaders(Supplier<Map<String, String>> added) {
    return new RoutedRpcClient(this, added);
  }

  @Override
  public <Q, R> CompletableFuture<R> call(
      String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
    Route route = route(address);
    Route.Path path = route.path();
    path.onSend();
    CompletableFuture<R> call = transport(path).call(path.hop, method, request, timeout);
    call.thenRun(path::onResponse);
    if (resent.test(method)) {
      route.abortOnStall(call, false, call::completeExceptionally);
    }
    return call;
  }

  @Override
  public <Q, R> RpcStream<Q> open(
      String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
    Route route = route(address);
    Route.Path path = route.path();
    path.onSend();
    Responses<R> observed = new Responses<>(responses, path);
    RpcStream<Q> stream = transport(path).open(path.hop, method, timeout, observed);
    if (resent.test(method)) {
      route.abortOnStall(observed.ended, timeout.isZero(), stream::fail);
    }
    return new Requests<>(stream, path);
  }

  @Override
  public boolean isUnresponsive(String address) {
    return route(address).isUnresponsive();
  }

  @Override
  public void abortOnStall(String address, CompletableFuture<?> call) {
    route(address).abortOnStall(call, false, call::completeExceptionally);
  }

  @Override
  public void abortAfterSilence(String address, CompletableFuture<?> call, Duration limit) {
    route(address).abortAfterSilence(call, limit);
  }

  private Route route(String address) {
    Route known = routes.get(address);
    return known != null ? known : routes.computeIfAbsent(address, to -> new Route(to, shared));
  }

  private RpcClient transport(Route.Path path) {
    if (path.isDirect()) {
      return direct;
    }
    Map<String, String> all = new TreeMap<>(headers.get());
    all.putAll(path.headers());
    return shared.transport().withHeaders(() -> all);
  }

  private record Requests<Q>(RpcStream<Q> stream, Route.Path path) implements RpcStream<Q> {
    @Override
    public void send(Q message) {
      path.onSend();
      stream.send(message);
    }

    @Override
    public boolean isReady() {
      return stream.isReady();
    }

    @Override
    public boolean isSuperseded() {
      return !path.isCurrent();
    }

    @Override
    public void request(int count) {
      stream.request(count);
    }

    @Override
    public void complete() {
      stream.complete();
    }

    @Override
    public void fail(RpcException failure) {
      stream.fail(failure);
    }
  }

  private static final class Responses<R> implements RpcReceiver<R> {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final RpcReceiver<R> receiver;
    private final Route.Path path;

    Responses(RpcReceiver<R> receiver, Route.Path path) {
      this.receiver = receiver;
      this.path = path;
    }

    @Override
    public void onMessage(R message) {
      path.onResponse();
      receiver.onMessage(message);
    }

    @Override
    public void onReady() {
      receiver.onReady();
    }

    @Override
    public void onComplete() {
      ended.complete(null);
      receiver.onComplete();
    }

    @Override
    public void onError(RpcException failure) {
      ended.complete(null);
      receiver.onError(failure);
    }
  }
}
