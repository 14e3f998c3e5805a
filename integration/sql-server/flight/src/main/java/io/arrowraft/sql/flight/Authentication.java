package io.arrowraft.sql.flight;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.SqlUser;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Finds the session of each call. A bearer token names an existing session. A handshake opens a new
 * one and returns its token. Any other call with Basic credentials, or without credentials, which
 * stands for {@code root} without a password, uses one session for its whole connection.
 */
final class Authentication extends ServerTransportFilter implements ServerInterceptor {
  private static final Context.Key<FlightSession> SESSION = Context.key("session");
  private static final Attributes.Key<Connection> CONNECTION = Attributes.Key.create("connection");
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final String BEARER = "Bearer ";
  private static final String BASIC = "Basic ";

  private final SqlEngine engine;
  private final FlightSessions sessions;

  /** A TCP connection. Its fields are guarded by its monitor. */
  private static final class Connection {
    private volatile boolean closed;
    private String credentials;
    private FlightSession session;
  }

  Authentication(SqlEngine engine, FlightSessions sessions) {
    this.engine = engine;
    this.sessions = sessions;
  }

  /** Returns the session of the call that the current thread serves. */
  static FlightSession session() {
    return SESSION.get();
  }

  @Override
  public Attributes transportReady(Attributes transport) {
    return transport.toBuilder().set(CONNECTION, new Connection()).build();
  }

  @Override
  public void transportTerminated(Attributes transport) {
    // The attributes are null if the TLS or HTTP/2 handshake failed.
    Connection connection = transport == null ? null : transport.get(CONNECTION);
    if (connection != null) {
      connection.closed = true;
      sessions.disconnected(connection);
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String credentials = Objects.requireNonNullElse(headers.get(AUTHORIZATION), "");
    Connection connection = call.getAttributes().get(CONNECTION);
    boolean hasToken = hasScheme(credentials, BEARER);
    FlightSession session;
    try {
      session =
          hasToken
              ? sessions.find(credentials.substring(BEARER.length()))
              : Context.ROOT.call(() -> logIn(call, connection, credentials));
    } catch (Exception failure) {
      StatusRuntimeException error = FlightErrors.translate(failure);
      call.close(error.getStatus(), error.getTrailers());
      return new ServerCall.Listener<>() {};
    }
    session.attach(connection, ClientDefects.of(headers));
    if (connection.closed) {
      sessions.disconnected(connection);
    }
    return Contexts.interceptCall(
        Context.current().withValue(SESSION, session),
        withHeaders(
            call,
            response -> {
              ClientDefects.offerCookie(headers, response);
              if (!hasToken) {
                response.put(AUTHORIZATION, BEARER + session.token());
              }
            }),
        headers,
        next);
  }

  private static boolean hasScheme(String credentials, String scheme) {
    return credentials.regionMatches(true, 0, scheme, 0, scheme.length());
  }

  private FlightSession logIn(ServerCall<?, ?> call, Connection connection, String credentials) {
    InetSocketAddress client =
        (InetSocketAddress) call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    // The lock also limits a connection to one expensive password check at a time.
    synchronized (connection) {
      if ("Handshake".equals(call.getMethodDescriptor().getBareMethodName())) {
        return sessions.open(authenticate(credentials, client), client);
      }
      FlightSession previous = connection.session;
      if (previous != null && credentials.equals(connection.credentials)) {
        if (previous.isClosed()) {
          // One call must fail, because the client may assume that its transaction is still open.
          connection.session = null;
          throw FlightErrors.sessionClosed();
        }
        return previous;
      }
      connection.session = sessions.open(authenticate(credentials, client), client);
      connection.credentials = credentials;
      return connection.session;
    }
  }

  private SqlUser authenticate(String credentials, InetSocketAddress client) {
    String pair = credentials.isEmpty() ? "root:" : decodeBasic(credentials);
    int colon = pair.indexOf(':');
    if (colon < 0) {
      throw SqlError.ACCESS_DENIED.exception(
          "The authorization header is invalid. Send Basic credentials or a Bearer token.");
    }
    return engine
        .accounts()
        .authenticate(pair.substring(0, colon), pair.substring(colon + 1), client.getAddress());
  }

  /** Returns {@code user:password}, or "" if the header is malformed. */
  private static String decodeBasic(String credentials) {
    if (!hasScheme(credentials, BASIC)) {
      return "";
    }
    try {
      return new String(Base64.getDecoder().decode(credentials.substring(BASIC.length())), UTF_8);
    } catch (IllegalArgumentException malformed) {
      return "";
    }
  }

  private static <Q, R> ServerCall<Q, R> withHeaders(
      ServerCall<Q, R> call, Consumer<Metadata> addition) {
    return new SimpleForwardingServerCall<>(call) {
      private boolean sent;

      @Override
      public void sendHeaders(Metadata headers) {
        sent = true;
        addition.accept(headers);
        super.sendHeaders(headers);
      }

      @Override
      public void close(Status status, Metadata trailers) {
        if (!sent) {
          sendHeaders(new Metadata());
        }
        super.close(status, trailers);
      }
    };
  }
}
