package io.arrowraft.rpc.grpc;

import io.arrowraft.proto.limits.BytesLimit;
import io.arrowraft.rpc.http.CsrfGuard;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.RouteRoles;
import io.arrowraft.rpc.limits.Limit;
import io.arrowraft.rpc.limits.LimitViolation;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.security.Caller;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.TooLongHttpLineException;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutException;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutHandler;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles one HTTP/1.1 request and then closes the connection. Administrative requests are
 * infrequent, so connections are not reused.
 */
final class HttpExchange extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);
  private static final Limit BODY = Limit.of(BytesLimit.HTTP_BODY);

  /**
   * Maximum length of the HTTP request line: enough for two maximum-length keys and the rest of the
   * path.
   */
  private static final int REQUEST_LINE_BYTES_MAX = 3 * Limit.of(BytesLimit.HTTP_KEY).max();

  /** Timeout in seconds for receiving and handling a request. */
  private static final int SECONDS_MAX = 30;

  /** Lets a page use only files from its own server, and forbids inline scripts and styles. */
  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

  private final HttpHandler handler;
  private final CsrfGuard guard;
  private final Caller caller;
  private final AuditLog audit;
  private boolean received;

  private HttpExchange(HttpHandler handler, CsrfGuard guard, Caller caller, AuditLog audit) {
    this.guard = guard;
    this.audit = audit;
    this.handler = handler;
    this.caller = caller;
  }

  /** Returns the channel handlers for an HTTP connection, in pipeline order. */
  static List<ChannelHandler> handlers(
      HttpHandler handler, CsrfGuard guard, Caller caller, AuditLog audit) {
    return List.of(
        new BudgetedChannel(),
        new ReadTimeoutHandler(SECONDS_MAX, TimeUnit.SECONDS),
        new HttpServerCodec(
            new HttpDecoderConfig().setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)),
        new LimitedBody(),
        new HttpExchange(handler, guard, caller, audit));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest message) {
    if (received) {
      // Ignore pipelined requests. The response to the first request closes the connection.
      return;
    }
    received = true;
    BudgetedChannel.account(context.channel()).onRequest();
    boolean head = message.method().equals(HttpMethod.HEAD);
    if (message.decoderResult().cause() instanceof TooLongHttpLineException) {
      String error = "The request line is longer than %d bytes. Shorten the path and the query.";
      write(context, HttpResult.error(414, error.formatted(REQUEST_LINE_BYTES_MAX)), head);
      return;
    }
    if (message.decoderResult().isFailure()) {
      write(context, HttpResult.error(400, "The request is not valid HTTP."), head);
      return;
    }
    Optional<HttpResult> rejection =
        guard.check(
            message.method().name(),
            message.uri(),
            message.headers().get(HttpHeaderNames.HOST),
            message.headers().get(HttpHeaderNames.ORIGIN));
    CompletionStage<HttpResult> reply;
    try {
      HttpRequest request =
          HttpRequest.of(
              message.method().name(),
              message.uri(),
              message.content().toString(StandardCharsets.UTF_8));
      reply =
          AuditedCalls.http(
              audit,
              AuditedCalls.actor(caller, context.channel().remoteAddress()),
              request,
              () -> serve(request, rejection));
    } catch (IllegalArgumentException invalid) {
      write(context, HttpResult.error(400, String.valueOf(invalid.getMessage())), head);
      return;
    } catch (RuntimeException failure) {
      write(context, failed(message.uri(), failure), head);
      return;
    }
    String uri = message.uri();
    reply.whenComplete(
        (value, failure) ->
            write(context, failure == null ? value : failed(uri, Async.cause(failure)), head));
  }

  private CompletionStage<HttpResult> serve(HttpRequest request, Optional<HttpResult> crossSite) {
    Optional<HttpResult> denied = crossSite.or(() -> RouteRoles.authorize(caller, request));
    return denied.isPresent()
        ? CompletableFuture.completedFuture(denied.get())
        : handler.handle(request.withCaller(caller));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof ReadTimeoutException)) {
      LOG.debug("HTTP connection failed: peer={}", context.channel().remoteAddress(), cause);
    }
    context.close();
  }

  private static HttpResult failed(String uri, Throwable failure) {
    if (failure instanceof IllegalArgumentException) {
      return HttpResult.error(400, String.valueOf(failure.getMessage()));
    }
    LOG.atWarn().addKeyValue("uri", uri).setCause(failure).log("HTTP request failed");
    return HttpResult.error(500, failure.toString());
  }

  private static void write(ChannelHandlerContext context, HttpResult reply, boolean head) {
    context.writeAndFlush(response(reply, head)).addListener(ChannelFutureListener.CLOSE);
  }

  private static FullHttpResponse response(HttpResult reply, boolean head) {
    byte[] body = reply.bytes();
    ByteBuf content = head ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body);
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(reply.status()), content);
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, reply.contentType());
    response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
    response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    response.headers().set(HttpHeaderNames.CONTENT_SECURITY_POLICY, CONTENT_SECURITY_POLICY);
    response.headers().set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE);
    response.headers().set("x-content-type-options", "nosniff");
    return response;
  }

  /**
   * Aggregates the request body and rejects an oversized body with an error that states the limit.
   * Netty's default response does not state it.
   */
  private static final class LimitedBody extends HttpObjectAggregator {
    LimitedBody() {
      super(BODY.max());
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage message) {
      // If the body is chunked, its length is unknown, so report the limit plus one byte.
      long length = HttpUtil.getContentLength(message, BODY.max() + 1L);
      HttpResult error =
          HttpResult.error(413, new LimitViolation(BODY, "The body", length).message());
      // Do not close the connection here: closing with unread data would reset it before the client
      // reads the response. The aggregator discards the rest of the body, and the client or the
      // read timeout closes the connection.
      context.writeAndFlush(response(error, false));
    }
  }
}
