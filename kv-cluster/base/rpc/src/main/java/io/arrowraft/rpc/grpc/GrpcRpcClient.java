package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.tls.ClientTls;
import io.arrowraft.rpc.route.ForwardedCaller;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A gRPC client with one channel per address. Thread-safe. */
public final class GrpcRpcClient implements RpcClient, AutoCloseable {
  /** Limits what a forwarding node buffers for each stream whose caller has stopped reading. */
  private static final int FORWARDED_WINDOW_BYTES = 128 << 10;

  private final GrpcTransportOptions options;
  private final IoThreads ioThreads;
  private final boolean ownsThreads;
  private final Optional<ClientTls> tls;
  private final Map<String, PeerChannel> channels = new ConcurrentHashMap<>();
  private final Map<RpcMethod<?, ?>, MethodDescriptor<?, ?>> descriptors =
      new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * Creates a client that owns its I/O threads.
   *
   * @param name the prefix of the I/O threads' names
   */
  public GrpcRpcClient(String name, GrpcTransportOptions options) {
    this(
        tls(options),
        IoThreads.start(name + "-client-io", options.ioThreads(), options.shutdownTimeout()),
        options,
        true);
  }

  /**
   * Creates a client on shared I/O threads.
   *
   * @param ioThreads must outlive this client
   */
  public GrpcRpcClient(IoThreads ioThreads, GrpcTransportOptions options) {
    this(tls(options), ioThreads, options, false);
  }

  private GrpcRpcClient(
      Optional<ClientTls> tls,
      IoThreads ioThreads,
      GrpcTransportOptions options,
      boolean ownsThreads) {
    this.tls = tls;
    this.options = options;
    this.ioThreads = ioThreads;
    this.ownsThreads = ownsThreads;
  }

  public IoThreads ioThreads() {
    return ioThreads;
  }

  private static Optional<ClientTls> tls(GrpcTransportOptions options) {
    return options.security().hasTls()
        ? Optional.of(new ClientTls(options.security()))
        : Optional.empty();
  }

  @Override
  public <Q, R> CompletableFuture<R> call(
      String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
    return call(address, method, request, timeout, new Metadata());
  }

  private <Q, R> CompletableFuture<R> call(
      String address, RpcMethod<Q, R> method, Q request, Duration timeout, Metadata headers) {
    PeerChannel channel;
    try {
      channel = channel(address, headers);
    } catch (RpcException rejected) {
      return CompletableFuture.failedFuture(rejected);
    }
    if (!channel.enter()) {
      return CompletableFuture.failedFuture(
          RpcException.notSent(
              method
                  + " at "
                  + address
                  + " was not sent: "
                  + options.callsPerConnectionMax()
                  + " calls are already in flight. Wait for some of them to complete."));
    }
    CompletableFuture<R> result = new CompletableFuture<>();
    result.whenComplete((value, failure) -> channel.leave());
    send(
        channel.newCall(descriptor(method), options(timeout)),
        new UnaryListener<>(result, method + " at " + address),
        request,
        headers);
    return result;
  }

  private static <Q, R> void send(
      ClientCall<Q, R> call, UnaryListener<R> result, Q request, Metadata headers) {
    call.start(result, headers);
    call.request(2);
    call.sendMessage(request);
    call.halfClose();
    result.result.whenComplete(
        (value, failure) -> {
          if (failure != null && !result.closed) {
            call.cancel("cancelled by the caller", null);
          }
        });
  }

  @Override
  public <Q, R> RpcStream<Q> open(
      String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
    return open(address, method, timeout, responses, new Metadata());
  }

  private <Q, R> RpcStream<Q> open(
      String address,
      RpcMethod<Q, R> method,
      Duration timeout,
      RpcReceiver<R> responses,
      Metadata headers) {
    PeerChannel channel = channel(address, headers);
    ClientCall<Q, R> call = channel.newCall(descriptor(method), options(timeout));
    call.start(new StreamListener<>(responses, method + " at " + address), headers);
    ClientStream<Q> stream =
        new ClientStream<>(call, method.kind() == RpcMethod.Kind.SERVER_STREAM);
    // Time out the connection handshake separately. A streamed response may take minutes, so the
    // call's deadline is too long to detect a frozen server.
    if (method.kind() == RpcMethod.Kind.SERVER_STREAM) {
      channel
          .handshake()
          .ifOverdue(
              () ->
                  stream.cancel(
                      "the connection was not established",
                      new ConnectException(
                          "the server accepted the connection but did not complete the"
                              + " handshake")));
    }
    return stream;
  }

  @Override
  public RpcClient withHeaders(Supplier<Map<String, String>> headers) {
    return new WithHeaders(this, headers);
  }

  private record WithHeaders(GrpcRpcClient client, Supplier<Map<String, String>> headers)
      implements RpcClient {
    @Override
    public <Q, R> CompletableFuture<R> call(
        String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
      return client.call(address, method, request, timeout, metadata());
    }

    @Override
    public <Q, R> RpcStream<Q> open(
        String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
      return client.open(address, method, timeout, responses, metadata());
    }

    private Metadata metadata() {
      Metadata metadata = new Metadata();
      headers.get().forEach((name, value) -> metadata.put(GrpcCall.headerKey(name), value));
      return metadata;
    }
  }

  /** Cancels all calls in progress and closes every channel. */
  @Override
  public void close() {
    closed = true;
    channels.values().forEach(PeerChannel::shutdownNow);
    tls.ifPresent(ClientTls::close);
    if (ownsThreads) {
      ioThreads.close();
    }
  }

  private PeerChannel channel(String address, Metadata headers) {
    if (closed) {
      throw new RpcException(RpcStatus.CANCELLED, "The RPC client is closed.");
    }
    // Forwarded calls have their own connection, so that they cannot delay or crowd out Raft.
    boolean forwarded = headers.containsKey(GrpcCall.headerKey(ForwardedCaller.CALLER_HEADER));
    return channels.computeIfAbsent(
        forwarded ? "forwarded " + address : address,
        key ->
            PeerChannel.open(
                address,
                ioThreads,
                options,
                forwarded ? FORWARDED_WINDOW_BYTES : options.flowControlWindowBytes(),
                tls));
  }

  private static CallOptions options(Duration timeout) {
    return timeout.isZero()
        ? CallOptions.DEFAULT
        : CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @SuppressWarnings("unchecked")
  private <Q, R> MethodDescriptor<Q, R> descriptor(RpcMethod<Q, R> method) {
    // Each cached descriptor is derived from its key, so their type arguments match.
    return (MethodDescriptor<Q, R>) descriptors.computeIfAbsent(method, RpcMethods::descriptor);
  }

  private static final class UnaryListener<R> extends ClientCall.Listener<R> {
    private final CompletableFuture<R> result;
    private final String where;
    private R value;
    private volatile boolean closed;

    UnaryListener(CompletableFuture<R> result, String where) {
      this.result = result;
      this.where = where;
    }

    @Override
    public void onMessage(R message) {
      value = message;
    }

    @Override
    public void onClose(io.grpc.Status status, Metadata trailers) {
      closed = true;
      if (!status.isOk()) {
        result.completeExceptionally(Statuses.toException(status, where));
      } else if (value == null) {
        result.completeExceptionally(
            new RpcException(
                RpcStatus.INTERNAL, where + ": the call completed without a response"));
      } else {
        result.complete(value);
      }
    }
  }

  private static final class StreamListener<R> extends ClientCall.Listener<R> {
    private final RpcReceiver<R> receiver;
    private final String where;

    StreamListener(RpcReceiver<R> receiver, String where) {
      this.receiver = receiver;
      this.where = where;
    }

    @Override
    public void onMessage(R message) {
      receiver.onMessage(message);
    }

    @Override
    public void onReady() {
      receiver.onReady();
    }

    @Override
    public void onClose(io.grpc.Status status, Metadata trailers) {
      if (status.isOk()) {
        receiver.onComplete();
      } else {
        receiver.onError(Statuses.toException(status, where));
      }
    }
  }

  /**
   * A client stream that serializes access to a gRPC call, which does not support concurrent
   * senders.
   */
  private static final class ClientStream<Q> implements RpcStream<Q> {
    private final ClientCall<Q, ?> call;
    private final boolean sendsOneMessage;
    private boolean ended;

    ClientStream(ClientCall<Q, ?> call, boolean sendsOneMessage) {
      this.call = call;
      this.sendsOneMessage = sendsOneMessage;
    }

    @Override
    public synchronized void send(Q message) {
      if (!ended) {
        call.sendMessage(message);
      }
    }

    @Override
    public boolean isReady() {
      // gRPC never calls onReady for such a call, so a sender must not wait for it.
      return sendsOneMessage || call.isReady();
    }

    @Override
    public void request(int count) {
      call.request(count);
    }

    @Override
    public synchronized void complete() {
      if (!ended) {
        ended = true;
        call.halfClose();
      }
    }

    @Override
    public void fail(RpcException failure) {
      cancel(failure.getMessage(), failure);
    }

    private synchronized void cancel(String reason, Throwable cause) {
      ended = true;
      call.cancel(reason, cause);
    }
  }
}
