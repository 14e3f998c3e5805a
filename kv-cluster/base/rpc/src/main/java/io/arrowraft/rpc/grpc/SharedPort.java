package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.http.CsrfGuard;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.security.Caller;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.util.List;

/**
 * Serves gRPC and HTTP/1.1 on the same port, detecting the protocol from the first bytes of a
 * connection. The HTTP/2 preface begins with {@code PRI}, which is not an HTTP/1.1 method (RFC
 * 9113, section 3.4).
 */
final class SharedPort implements InternalProtocolNegotiator.ProtocolNegotiator {
  private final InternalProtocolNegotiator.ProtocolNegotiator grpc =
      InternalProtocolNegotiators.serverPlaintext();
  private final HttpHandler http;
  private final CsrfGuard guard;
  private final AuditLog audit;

  SharedPort(HttpHandler http, CsrfGuard guard, AuditLog audit) {
    this.guard = guard;
    this.audit = audit;
    this.http = http;
  }

  @Override
  public AsciiString scheme() {
    return grpc.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
    return new Sniffer(connection);
  }

  @Override
  public void close() {
    grpc.close();
  }

  /**
   * Inspects the first bytes, installs the handlers for the detected protocol, and removes itself,
   * passing on the buffered bytes. gRPC's handshake timeout closes a connection that sends nothing.
   */
  private final class Sniffer extends ByteToMessageDecoder {
    private static final String PREFACE = "PRI ";

    private final GrpcHttp2ConnectionHandler connection;
    private ProtocolNegotiationEvent begin;

    Sniffer(GrpcHttp2ConnectionHandler connection) {
      this.connection = connection;
    }

    /**
     * Holds back the event that starts gRPC's negotiation until the connection is known to be gRPC.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
      if (event instanceof ProtocolNegotiationEvent first) {
        begin = first;
      } else {
        super.userEventTriggered(context, event);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.readableBytes() < PREFACE.length()) {
        return;
      }
      if (isPreface(in)) {
        context.pipeline().addAfter(context.name(), null, grpc.newHandler(connection));
        context.fireUserEventTriggered(begin);
      } else {
        // Insert the HTTP handlers directly after this handler, not at the end of the pipeline:
        // gRPC's last handler treats any data that reaches it as an error.
        String place = context.name();
        for (ChannelHandler next : HttpExchange.handlers(http, guard, caller(), audit)) {
          context.pipeline().addAfter(place, null, next);
          place = context.pipeline().context(next).name();
        }
      }
      context.pipeline().remove(this);
    }

    private Caller caller() {
      Caller known =
          InternalProtocolNegotiationEvent.getAttributes(begin).get(TlsNegotiator.CALLER);
      return known == null ? Caller.UNCHECKED : known;
    }

    private static boolean isPreface(ByteBuf in) {
      for (int i = 0; i < PREFACE.length(); i++) {
        if (in.getByte(in.readerIndex() + i) != PREFACE.charAt(i)) {
          return false;
        }
      }
      return true;
    }
  }
}
