package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.budget.ConnectionBudget;
import io.arrowraft.rpc.grpc.tls.ServerTls;
import io.arrowraft.rpc.http.CsrfGuard;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcServer;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.runtime.threads.SystemTime;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Creates HTTP servers on dedicated ports. Thread-safe. */
public final class HttpServers {
  // A status port has a small budget of its own, so that database clients cannot displace probes.
  private static final int CONNECTIONS_MAX = 256;
  private static final long BUFFERED_BYTES_MAX = 16L << 20;

  private final String name;
  private final GrpcTransportOptions options;

  /**
   * Creates a server factory.
   *
   * @param name the prefix of the I/O threads' names
   */
  public HttpServers(String name, GrpcTransportOptions options) {
    this.name = name;
    this.options = options;
  }

  /**
   * Starts a server, blocking until the port is bound.
   *
   * @param port the port, or 0 for any free port
   * @throws RpcException if the port is in use
   */
  public RpcServer bind(String host, int port, HttpHandler handler) {
    InetSocketAddress listening = new InetSocketAddress(host, port);
    options.security().requireSafe(listening);
    OpenResources opened = new OpenResources();
    Optional<ServerTls> tls =
        options.security().hasTls()
            ? Optional.of(opened.add(new ServerTls(options.security())))
            : Optional.empty();
    AuditLog audit = opened.add(new AuditLog(SystemTime.INSTANCE));
    IoThreads thread = opened.add(IoThreads.start(name + "-http", 1, options.shutdownTimeout()));
    CsrfGuard guard = new CsrfGuard(options.security().plusHttpHosts(host));
    BiConsumer<Channel, Caller> exchange =
        (channel, caller) ->
            HttpExchange.handlers(handler, guard, caller, audit)
                .forEach(channel.pipeline()::addLast);
    ConnectionBudget budget =
        new ConnectionBudget(CONNECTIONS_MAX, BUFFERED_BYTES_MAX, SystemTime.INSTANCE);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(thread.group())
            .channel(IoThreads.serverChannelType())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    BudgetedChannel.open(channel, budget);
                    if (tls.isPresent()) {
                      channel.pipeline().addLast(tls.get().newHandler(channel.alloc()));
                      channel.pipeline().addLast(new AfterHandshake(tls.get(), exchange));
                    } else {
                      exchange.accept(channel, Caller.UNCHECKED);
                    }
                  }
                })
            .bind(listening)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      opened.close();
      throw new RpcException(
          RpcStatus.UNAVAILABLE,
          "Cannot listen on %s:%d: %s. Choose another port, or stop the process that is using it."
              .formatted(host, port, bound.cause().getMessage()),
          bound.cause());
    }
    int chosen = ((InetSocketAddress) bound.channel().localAddress()).getPort();
    return new Bound(bound.channel(), host + ":" + chosen, opened, options.shutdownTimeout());
  }

  /** Installs the HTTP handlers once the TLS handshake has identified the caller. */
  private static final class AfterHandshake extends ChannelInboundHandlerAdapter {
    private final ServerTls tls;
    private final BiConsumer<Channel, Caller> exchange;

    AfterHandshake(ServerTls tls, BiConsumer<Channel, Caller> exchange) {
      this.tls = tls;
      this.exchange = exchange;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
      if (!(event instanceof SslHandshakeCompletionEvent end)) {
        super.userEventTriggered(context, event);
      } else if (end.isSuccess()) {
        SslHandler ssl = context.pipeline().get(SslHandler.class);
        Caller caller = tls.caller(ssl.engine().getSession());
        BudgetedChannel.onHandshake(context.channel(), caller);
        exchange.accept(context.channel(), caller);
        context.pipeline().remove(this);
      } else {
        tls.reject(context.channel(), end.cause());
      }
    }
  }

  private record Bound(
      Channel listener, String address, OpenResources opened, Duration shutdownTimeout)
      implements RpcServer {
    @Override
    public void close(Duration grace) {
      listener.close().awaitUninterruptibly(shutdownTimeout.toMillis());
      opened.close();
    }
  }
}
