package io.arrowraft.rpc.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.StreamSupport;

/**
 * The threads that perform socket I/O. A process shares them between its client and its servers, so
 * that a thread woken for incoming data also writes outgoing data. The creator must close them
 * after all their users.
 */
public final class IoThreads implements AutoCloseable {
  /**
   * gRPC's server handler logger, which is silenced because it logs a stack trace on the I/O thread
   * for every response pending on a lost connection. That can block messages from peers for
   * seconds. The field keeps a strong reference, because a garbage-collected logger loses its
   * level.
   */
  private static final Logger STREAM_ERRORS =
      Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler");

  private final EventLoopGroup group;
  private final List<IoThread> threads;
  private final Duration closeTimeout;

  private IoThreads(EventLoopGroup group, Duration closeTimeout) {
    this.group = group;
    this.threads = StreamSupport.stream(group.spliterator(), false).map(IoThread::new).toList();
    this.closeTimeout = closeTimeout;
    // Netty starts a thread on first use, and it would inherit the priority of that user.
    group.forEach(thread -> thread.execute(() -> {}));
  }

  /**
   * Starts the I/O threads.
   *
   * @param name the prefix of the threads' names
   */
  public static IoThreads start(String name, GrpcTransportOptions options) {
    return start(name + "-io", options.ioThreads(), options.shutdownTimeout());
  }

  static IoThreads start(String name, int count, Duration closeTimeout) {
    STREAM_ERRORS.setLevel(Level.SEVERE);
    return new IoThreads(
        new MultiThreadIoEventLoopGroup(
            count, new DefaultThreadFactory(name, true), handlerFactory()),
        closeTimeout);
  }

  /** Returns the executor of the I/O thread, or empty if there are several threads. */
  public Optional<ScheduledExecutorService> onlyThread() {
    return threads.size() == 1 ? Optional.of(group.next()) : Optional.empty();
  }

  EventLoopGroup group() {
    return group;
  }

  /** Returns the calling I/O thread. */
  IoThread current() {
    for (IoThread thread : threads) {
      if (thread.isCurrent()) {
        return thread;
      }
    }
    throw new IllegalStateException("Not an I/O thread: " + Thread.currentThread().getName());
  }

  private static IoHandlerFactory handlerFactory() {
    return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }

  static Class<? extends Channel> channelType() {
    return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  static Class<? extends ServerChannel> serverChannelType() {
    return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /** Stops the threads, waiting a limited time for their remaining work. */
  @Override
  public void close() {
    group
        .shutdownGracefully(0, closeTimeout.toMillis(), TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(closeTimeout.toMillis());
  }
}
