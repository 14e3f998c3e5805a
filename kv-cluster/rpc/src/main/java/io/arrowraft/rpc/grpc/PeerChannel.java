package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.grpc.tls.ClientTls;
import io.arrowraft.runtime.rpc.RpcAddress;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The channel to one address, tried again soon after its peer came back. */
final class PeerChannel {
  private static final long RECONNECT_INTERVAL_NANOS = Duration.ofMillis(200).toNanos();
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  /**
   * How long the other side may leave a probe unanswered. gRPC makes this the time, too, after
   * which the kernel gives up a connection on which nothing is taken: a process that is short of
   * processors may well not read for seconds, and with its connection all calls on it are lost.
   */
  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 6;

  private final ManagedChannel channel;
  private final HandshakeWatch handshake;
  private final int callsMax;
  private final AtomicLong lastReset = new AtomicLong(System.nanoTime());
  private final AtomicInteger unaryCalls = new AtomicInteger();

  private PeerChannel(ManagedChannel channel, IoThreads ioThreads, int callsMax) {
    this.channel = channel;
    this.handshake =
        new HandshakeWatch(
            channel, ioThreads.group(), Duration.ofSeconds(KEEP_ALIVE_TIMEOUT_SECONDS));
    this.callsMax = callsMax;
  }

  /**
   * @param tls empty: none
   * @throws RpcException if {@code address} cannot be one
   */
  static PeerChannel open(
      String address, IoThreads ioThreads, GrpcTransportOptions options, Optional<ClientTls> tls) {
    NettyChannelBuilder builder = builder(parse(address));
    return new PeerChannel(
        tls.map(builder::sslContext)
            .orElseGet(builder::usePlaintext)
            .channelType(IoThreads.channelType())
            .eventLoopGroup(ioThreads.group())
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            .withOption(ChannelOption.RECVBUF_ALLOCATOR, new ReadTurn())
            .directExecutor()
            .maxInboundMessageSize(options.inboundMessageBytesMax())
            .flowControlWindow(options.flowControlWindowBytes())
            .keepAliveTime(options.keepAlive().toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .keepAliveWithoutCalls(false)
            .disableRetry()
            .build(),
        ioThreads,
        options.callsPerConnectionMax());
  }

  <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      long now = System.nanoTime();
      long last = lastReset.get();
      if (now - last > RECONNECT_INTERVAL_NANOS && lastReset.compareAndSet(last, now)) {
        channel.resetConnectBackoff();
      }
    }
    return channel.newCall(method, options);
  }

  HandshakeWatch handshake() {
    return handshake;
  }

  /** Takes room for a unary call, to be given back by {@link #leave}; false if there is none. */
  boolean enter() {
    if (unaryCalls.incrementAndGet() <= callsMax) {
      return true;
    }
    unaryCalls.decrementAndGet();
    return false;
  }

  void leave() {
    unaryCalls.decrementAndGet();
  }

  void shutdownNow() {
    channel.shutdownNow();
  }

  private static RpcAddress parse(String address) {
    try {
      return RpcAddress.parse(address);
    } catch (IllegalArgumentException malformed) {
      throw new RpcException(RpcStatus.INVALID_ARGUMENT, malformed.getMessage(), malformed);
    }
  }

  @SuppressWarnings("deprecation") // The registry that replaces it is one for the whole process.
  private static NettyChannelBuilder builder(RpcAddress address) {
    if (HostNames.isNeededFor(address)) {
      HostNames names = new HostNames(address, InetAddress::getAllByName);
      return NettyChannelBuilder.forTarget(names.target()).nameResolverFactory(names);
    }
    return NettyChannelBuilder.forAddress(address.host(), address.port());
  }
}
