package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.budget.ConnectionBudget;
import io.grpc.Attributes;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.util.AsciiString;

/**
 * Creates an {@link InboundLimit} and an account in the budget for each server connection, and
 * exposes them to calls as transport attributes.
 */
final class InboundLimitNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
  static final Attributes.Key<InboundLimit> LIMIT = Attributes.Key.create("inbound-share");

  private final InternalProtocolNegotiator.ProtocolNegotiator next;
  private final int expeditedWindowBytes;
  private final ConnectionBudget budget;

  InboundLimitNegotiator(
      InternalProtocolNegotiator.ProtocolNegotiator next,
      int expeditedWindowBytes,
      ConnectionBudget budget) {
    this.budget = budget;
    this.next = next;
    this.expeditedWindowBytes = expeditedWindowBytes;
  }

  @Override
  public AsciiString scheme() {
    return next.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
    return new Begin(next.newHandler(connection), connection);
  }

  @Override
  public void close() {
    next.close();
  }

  /**
   * A channel handler that attaches an {@code InboundLimit} to the connection when protocol
   * negotiation starts, then replaces itself with the actual negotiation handler.
   */
  private final class Begin extends ChannelInboundHandlerAdapter {
    private final ChannelHandler negotiation;
    private final GrpcHttp2ConnectionHandler connection;

    Begin(ChannelHandler negotiation, GrpcHttp2ConnectionHandler connection) {
      this.negotiation = negotiation;
      this.connection = connection;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
      if (!(event instanceof ProtocolNegotiationEvent begin)) {
        super.userEventTriggered(context, event);
        return;
      }
      InboundLimit limit = new InboundLimit(context.channel(), connection, expeditedWindowBytes);
      Attributes attributes =
          InternalProtocolNegotiationEvent.getAttributes(begin).toBuilder()
              .set(LIMIT, limit)
              .set(PartialRequests.ACCOUNT, BudgetedChannel.open(context.channel(), budget))
              .build();
      // Above gRPC's handler, where responses wait for the client's flow control window.
      context.pipeline().addLast(new BudgetedChannel());
      context.pipeline().addAfter(context.name(), null, negotiation);
      context.fireUserEventTriggered(
          InternalProtocolNegotiationEvent.withAttributes(begin, attributes));
      context.pipeline().remove(this);
    }
  }
}
