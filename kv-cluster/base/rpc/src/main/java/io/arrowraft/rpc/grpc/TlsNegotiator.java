package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.grpc.tls.ServerTls;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.CertificateNames;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import javax.net.ssl.SSLSession;

/**
 * Performs the TLS handshake on each server connection, then continues with the same gRPC or HTTP
 * negotiation as for plaintext. Exposes the {@link Caller} to calls as a transport attribute.
 */
final class TlsNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
  static final Attributes.Key<Caller> CALLER = Attributes.Key.create("caller");
  static final Attributes.Key<CertificateNames> NAMES = Attributes.Key.create("names");

  private final ServerTls tls;
  private final InternalProtocolNegotiator.ProtocolNegotiator next;

  TlsNegotiator(ServerTls tls, InternalProtocolNegotiator.ProtocolNegotiator next) {
    this.tls = tls;
    this.next = next;
  }

  @Override
  public AsciiString scheme() {
    return AsciiString.of("https");
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
    return new Handshake(next.newHandler(connection));
  }

  @Override
  public void close() {
    next.close();
  }

  /** Waits for the TLS handshake to complete, then starts the next negotiation step. */
  private final class Handshake extends ChannelInboundHandlerAdapter {
    private final ChannelHandler negotiation;
    private ProtocolNegotiationEvent begin;

    Handshake(ChannelHandler negotiation) {
      this.negotiation = negotiation;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
      if (event instanceof ProtocolNegotiationEvent first) {
        begin = first;
        context.pipeline().addBefore(context.name(), null, tls.newHandler(context.alloc()));
      } else if (event instanceof SslHandshakeCompletionEvent end) {
        if (end.isSuccess()) {
          proceed(context);
        } else {
          tls.reject(context.channel(), end.cause());
        }
      } else {
        super.userEventTriggered(context, event);
      }
    }

    private void proceed(ChannelHandlerContext context) {
      SSLSession session = context.pipeline().get(SslHandler.class).engine().getSession();
      Caller caller = tls.caller(session);
      BudgetedChannel.onHandshake(context.channel(), caller);
      Attributes attributes =
          InternalProtocolNegotiationEvent.getAttributes(begin).toBuilder()
              .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session)
              .set(CALLER, caller)
              .set(NAMES, tls.names())
              .build();
      context.pipeline().addAfter(context.name(), null, negotiation);
      context.fireUserEventTriggered(
          InternalProtocolNegotiationEvent.withAttributes(begin, attributes));
      context.pipeline().remove(this);
    }
  }
}
