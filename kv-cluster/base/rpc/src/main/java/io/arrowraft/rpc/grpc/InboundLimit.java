package io.arrowraft.rpc.grpc;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2LocalFlowController;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Limits how much a server reads from one connection: one buffer per iteration of the I/O thread,
 * and a small flow control window per stream.
 *
 * <p>A peer in the same cluster needs higher limits, because it replicates the writes of many
 * clients. Its connection is therefore expedited: it is drained on each iteration and has a large
 * window. Otherwise overload would delay its messages by seconds and cause healthy leaders to be
 * considered failed.
 */
final class InboundLimit {
  private final SingleReadAllocator turn = new SingleReadAllocator();
  private final Channel channel;
  private final GrpcHttp2ConnectionHandler connection;
  private final int expeditedWindowBytes;
  private final AtomicBoolean expedited = new AtomicBoolean();

  InboundLimit(Channel channel, GrpcHttp2ConnectionHandler connection, int expeditedWindowBytes) {
    this.channel = channel;
    this.connection = connection;
    this.expeditedWindowBytes = expeditedWindowBytes;
    channel.config().setRecvByteBufAllocator(turn);
  }

  /**
   * Raises the connection's read limit and flow control window, starting with the I/O thread's next
   * iteration. May be called from any thread.
   */
  void expedite() {
    if (expedited.compareAndSet(false, true)) {
      turn.restoreDefaultReads();
      channel.eventLoop().execute(this::widen);
    }
  }

  boolean isExpedited() {
    return expedited.get();
  }

  private void widen() {
    ChannelHandlerContext context = channel.pipeline().context(connection);
    if (context == null) {
      return; // The connection has already been closed.
    }
    connection
        .encoder()
        .writeSettings(
            context,
            new Http2Settings().initialWindowSize(expeditedWindowBytes),
            context.newPromise());
    // The HTTP/2 SETTINGS frame changes only the stream windows, so widen the connection window
    // separately.
    Http2LocalFlowController flow = connection.connection().local().flowController();
    Http2Stream whole = connection.connection().connectionStream();
    try {
      flow.incrementWindowSize(whole, expeditedWindowBytes - flow.initialWindowSize(whole));
    } catch (Http2Exception impossible) {
      throw new IllegalStateException("Failed to enlarge the flow control window", impossible);
    }
    context.flush();
  }

  int readsPerIteration() {
    return turn.maxMessagesPerRead();
  }
}
