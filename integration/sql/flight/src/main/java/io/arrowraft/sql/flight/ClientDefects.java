package io.arrowraft.sql.flight;

import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.error.SqlError;
import io.grpc.Metadata;
import java.util.Objects;

/** Rejects the calls with which known clients would keep writes that the application rolls back. */
record ClientDefects(String userAgent, boolean acceptsAutocommit) {
  static ClientDefects of(Metadata headers) {
    return new ClientDefects(
        header(headers, "user-agent"), header(headers, "autocommit").equalsIgnoreCase("true"));
  }

  private static String header(Metadata headers, String name) {
    return Objects.requireNonNullElse(
        headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)), "");
  }

  /** The JDBC driver accepts {@code setAutoCommit(false)} and {@code rollback()} without a call. */
  void restrict(SqlSession sql) {
    if (userAgent.startsWith("JDBC Flight SQL Driver") && !acceptsAutocommit) {
      sql.rejectAutocommitWrites(
          "The Flight SQL JDBC driver ignores setAutoCommit(false), commit() and rollback(), so this write could not be rolled back. Execute BEGIN and COMMIT as statements, or add autocommit=true to the URL to commit each statement.");
    }
  }

  /** Arrow's Java client sends the same action for {@code rollback(Savepoint)} as for a release. */
  void beforeSavepointRelease() {
    if (userAgent.startsWith("grpc-java")) {
      throw SqlError.UNSUPPORTED.exception(
          "Arrow's Java client sends a rollback to a savepoint as a release, so the server performs neither. Use the statements SAVEPOINT, ROLLBACK TO SAVEPOINT and RELEASE SAVEPOINT.");
    }
  }
}
