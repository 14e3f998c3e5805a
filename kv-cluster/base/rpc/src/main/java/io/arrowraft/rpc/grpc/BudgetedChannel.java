package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.budget.ConnectionAccount;
import io.arrowraft.rpc.budget.ConnectionBudget;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.Role;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufHolder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import java.net.InetSocketAddress;

/**
 * Charges to a connection's account each response that passes this handler, until it has been
 * written to the socket, and each buffer that is read, until the connection closes. Only HTTP,
 * which serves one request per connection, reads through it.
 */
final class BudgetedChannel extends ChannelDuplexHandler {
  private static final AttributeKey<ConnectionAccount> ACCOUNT = AttributeKey.valueOf("account");

  /** Adds an accepted connection to a budget. */
  static ConnectionAccount open(Channel channel, ConnectionBudget budget) {
    // Channel.close() would pass through gRPC's handler, which waits for the open calls.
    Runnable disconnect = () -> channel.unsafe().close(channel.voidPromise());
    ConnectionAccount account =
        budget.open(
            ((InetSocketAddress) channel.remoteAddress()).getAddress(),
            () -> channel.eventLoop().execute(disconnect));
    channel.attr(ACCOUNT).set(account);
    channel.closeFuture().addListener(closed -> account.close());
    return account;
  }

  static ConnectionAccount account(Channel channel) {
    return channel.attr(ACCOUNT).get();
  }

  /** Gives the reserve to a connection whose certificate is that of a peer or an administrator. */
  static void onHandshake(Channel channel, Caller caller) {
    if (caller.may(Role.ADMINISTRATOR)) {
      account(channel).grantReserve();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    account(context.channel()).add(size(message));
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    int bytes = size(message);
    if (bytes == 0) {
      context.write(message, promise);
      return;
    }
    ConnectionAccount account = account(context.channel());
    account.add(bytes);
    context.write(message, promise.unvoid()).addListener(written -> account.add(-bytes));
  }

  /** Returns the capacity, because gRPC allocates more than a small message needs. */
  private static int size(Object message) {
    if (message instanceof ByteBufHolder holder) {
      return holder.content().capacity();
    }
    return message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
  }
}
