package io.arrowraft.sql.flight;

import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.error.SqlError;
import io.grpc.Metadata;
import java.util.Objects;

/**
 * Rejects the calls with which known clients would keep writes that the application rolls back.
 *
 * <p>Up to version 18.3, the JDBC driver has the user agent of any other Java client. It differs in
 * that it always returns cookies, and it receives one when it prepares a statement, which it does
 * before every execution.
 */
record ClientDefects(String userAgent, boolean returnsCookies, boolean acceptsAutocommit) {
  private static final String JAVA_CLIENT = "grpc-java";
  private static final String COOKIE = "arrowraft_client=java";

  static ClientDefects of(Metadata headers) {
    return new ClientDefects(
        header(headers, "user-agent"),
        header(headers, "cookie").contains(COOKIE),
        header(headers, "autocommit").equalsIgnoreCase("true"));
  }

  /** Adds the cookie to the response headers for a Java client. */
  static void offerCookie(Metadata request, Metadata response) {
    if (header(request, "user-agent").startsWith(JAVA_CLIENT)) {
      response.put(key("set-cookie"), COOKIE);
    }
  }

  private static String header(Metadata headers, String name) {
    return Objects.requireNonNullElse(headers.get(key(name)), "");
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** The JDBC driver accepts {@code setAutoCommit(false)} and {@code rollback()} without a call. */
  void restrict(SqlSession sql) {
    if ((returnsCookies || userAgent.startsWith("JDBC Flight SQL Driver")) && !acceptsAutocommit) {
      sql.rejectWrites(
          "The Flight SQL JDBC driver ignores setAutoCommit(false), commit() and rollback(), so a write could be kept or lost unexpectedly. Add autocommit=true to the URL to accept this, and execute BEGIN, COMMIT and ROLLBACK as statements. Another Java client with cookies can send autocommit: true as a header.");
    }
  }

  /** Arrow's Java client sends the same action for {@code rollback(Savepoint)} as for a release. */
  void beforeSavepointRelease() {
    if (userAgent.startsWith(JAVA_CLIENT)) {
      throw SqlError.UNSUPPORTED.exception(
          "Arrow's Java client sends a rollback to a savepoint as a release, so the server performs neither. Use the statements SAVEPOINT, ROLLBACK TO SAVEPOINT and RELEASE SAVEPOINT.");
    }
  }
}
