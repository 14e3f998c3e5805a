package io.arrowraft.sql.flight;

import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.session.SqlUser;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open sessions by token, and their expiry. Thread-safe. */
final class FlightSessions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FlightSessions.class);

  /**
   * A gRPC client closes an idle connection and later reconnects with the same token, so a session
   * survives its connection. But so does that of a client that exited without closing it. This
   * limit keeps such sessions from using up {@code sql.max-connections}.
   */
  private static final int DISCONNECTED_SESSIONS_MAX = 32;

  private static final int EXPIRY_INTERVAL_MILLIS = 250;

  private final FlightResources resources;
  private final Map<String, FlightSession> sessions = new ConcurrentHashMap<>();

  FlightSessions(FlightResources resources) {
    this.resources = resources;
    resources
        .timer()
        .scheduleWithFixedDelay(
            this::expire, EXPIRY_INTERVAL_MILLIS, EXPIRY_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  FlightSession open(SqlUser user, InetSocketAddress client) {
    String address = client.getAddress().getHostAddress() + ":" + client.getPort();
    FlightSession session = new FlightSession(resources, user, address);
    sessions.put(session.token(), session);
    return session;
  }

  FlightSession find(String token) {
    FlightSession session = sessions.get(token);
    if (session == null || session.isClosed()) {
      throw FlightErrors.sessionClosed();
    }
    return session;
  }

  /** Notifies the sessions that have used a connection that it is closed. Does not block. */
  void disconnected(Object connection) {
    sessions.values().forEach(session -> session.detach(connection));
    int limit =
        Math.min(DISCONNECTED_SESSIONS_MAX, resources.settings().get(SqlSettings.SESSIONS_MAX) / 4);
    record Idle(FlightSession session, long nanos) {}
    sessions.values().stream()
        .filter(session -> session.isDisconnected() && !session.isClosed())
        .map(session -> new Idle(session, session.idleNanos()))
        .sorted(Comparator.comparingLong(Idle::nanos))
        .skip(limit)
        .forEach(idle -> idle.session().close());
  }

  private void expire() {
    try {
      sessions.values().removeIf(FlightSession::isClosed);
      sessions.values().forEach(FlightSession::enforceTimeouts);
    } catch (RuntimeException failure) {
      LOG.error("Failed to expire Flight SQL sessions", failure);
    }
  }

  @Override
  public void close() {
    sessions.values().forEach(FlightSession::close);
  }
}
