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

/** The gRPC channel to one address. Reconnects quickly after the peer restarts. */
final class PeerChannel {
  private static final long RECONNECT_INTERVAL_NANOS = Duration.ofMillis(200).toNanos();
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  /**
   * Timeout for a keepalive ping. gRPC also uses it as the TCP user timeout, after which the kernel
   * drops a connection whose data is not being accepted. It must be generous, because a CPU-starved
   * process may not read for seconds, and dropping the connection fails all its calls.
   */
  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 6;

  private final ManagedChannel channel;
  private final HandshakeTimeout handshake;
  private final int callsMax;
  private final AtomicLong lastReset = new AtomicLong(System.nanoTime());
  private final AtomicInteger unaryCalls = new AtomicInteger();

  private PeerChannel(ManagedChannel channel, IoThreads ioThreads, int callsMax) {
    this.channel = channel;
    this.handshake =
        new HandshakeTimeout(
            channel, ioThreads.group(), Duration.ofSeconds(KEEP_ALIVE_TIMEOUT_SECONDS));
    this.callsMax = callsMax;
  }

  /**
   * Opens a channel to the address.
   *
   * @param windowBytes the flow control window for responses
   * @param tls empty for plaintext
   * @throws RpcException if {@code address} is malformed
   */
  static PeerChannel open(
      String address,
      IoThreads ioThreads,
      GrpcTransportOptions options,
      int windowBytes,
      Optional<ClientTls> tls) {
    RpcAddress advertised = parse(address);
    RpcAddress reachable = options.addressMapping().reachable(advertised);
    NettyChannelBuilder builder = builder(reachable);
    if (!reachable.equals(advertised)) {
      // TLS verifies the certificate against the authority.
      builder.overrideAuthority(advertised.toString());
    }
    return new PeerChannel(
        tls.map(builder::sslContext)
            .orElseGet(builder::usePlaintext)
            .channelType(IoThreads.channelType())
            .eventLoopGroup(ioThreads.group())
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            .withOption(ChannelOption.RECVBUF_ALLOCATOR, new SingleReadAllocator())
            .directExecutor()
            .maxInboundMessageSize(options.inboundMessageBytesMax())
            .flowControlWindow(windowBytes)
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

  HandshakeTimeout handshake() {
    return handshake;
  }

  /**
   * Reserves a slot for a unary call, which {@link #leave} releases. Returns false if the limit is
   * reached.
   */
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

  @SuppressWarnings("deprecation") // nameResolverFactory's replacement is process-wide.
  private static NettyChannelBuilder builder(RpcAddress address) {
    if (UnderscoreHostResolver.isNeededFor(address)) {
      UnderscoreHostResolver names = new UnderscoreHostResolver(address, InetAddress::getAllByName);
      return NettyChannelBuilder.forTarget(names.target()).nameResolverFactory(names);
    }
    return NettyChannelBuilder.forAddress(address.host(), address.port());
  }
}
