package io.arrowraft.sql.flight;

import io.arrowraft.rpc.budget.ConnectionAccount;
import io.arrowraft.rpc.budget.ConnectionBudget;
import io.arrowraft.rpc.grpc.PartialRequests;
import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import java.net.InetSocketAddress;

/**
 * Adds each accepted connection to the server's budget, before its handshake. Flight uses another
 * copy of Netty than the cluster's RPC, and so cannot share its handlers.
 */
record BudgetNegotiator(ProtocolNegotiator next, ConnectionBudget budget)
    implements ProtocolNegotiator {
  @Override
  public AsciiString scheme() {
    return next.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof ProtocolNegotiationEvent begin)) {
          context.fireUserEventTriggered(event);
          return;
        }
        Attributes.Builder attributes =
            InternalProtocolNegotiationEvent.getAttributes(begin).toBuilder();
        attributes.set(PartialRequests.ACCOUNT, open(context.channel()));
        context.pipeline().replace(this, null, next.newHandler(connection));
        context.fireUserEventTriggered(
            InternalProtocolNegotiationEvent.withAttributes(begin, attributes.build()));
      }
    };
  }

  private ConnectionAccount open(Channel channel) {
    // Channel.close() would pass through gRPC's handler, which waits for the open calls.
    Runnable disconnect = () -> channel.unsafe().close(channel.voidPromise());
    InetSocketAddress client = (InetSocketAddress) channel.remoteAddress();
    ConnectionAccount account =
        budget.open(client.getAddress(), () -> channel.eventLoop().execute(disconnect));
    channel.closeFuture().addListener(closed -> account.close());
    return account;
  }

  @Override
  public void close() {
    next.close();
  }
}
