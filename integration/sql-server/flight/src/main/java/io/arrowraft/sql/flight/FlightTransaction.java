package io.arrowraft.sql.flight;

import com.google.protobuf.ByteString;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.error.SqlError;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The transaction that a client controls with Flight SQL's actions rather than with SQL. Guarded by
 * the session's lock.
 *
 * <p>It turns autocommit off instead of running {@code BEGIN}. DDL and deadlocks end the engine's
 * transaction, and the statements after them must still wait for the client's commit.
 */
final class FlightTransaction {
  private static final int SAVEPOINTS_MAX = 1_024;

  private final List<ByteString> savepoints = new ArrayList<>();
  private ByteString id = ByteString.EMPTY;
  private boolean wasAutocommit;

  ByteString begin(SqlSession sql) {
    if (!id.isEmpty() || sql.inTransaction()) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The session already has a transaction. End it first, or use another connection.");
    }
    wasAutocommit = sql.isAutocommit();
    sql.execute("SET autocommit = 0");
    id = Handles.next();
    return id;
  }

  /** Fails unless a statement names the session's transaction, or neither has one. */
  void check(ByteString requested) {
    if (requested.equals(id)) {
      return;
    }
    throw requested.isEmpty()
        ? SqlError.INVALID_ARGUMENT.exception(
            "The statement has no transaction id, but the session has a transaction. Pass its id,"
                + " or use another connection.")
        : unknown();
  }

  /**
   * Commits or rolls back. After a failed commit, the id stays valid for the rollback with which
   * drivers react to it.
   */
  void end(SqlSession sql, ByteString requested, boolean commit) {
    checkOpen(requested);
    savepoints.clear();
    sql.execute(commit ? "COMMIT" : "ROLLBACK");
    id = ByteString.EMPTY;
    if (wasAutocommit) {
      sql.execute("SET autocommit = 1");
    }
  }

  ByteString beginSavepoint(SqlSession sql, ByteString requested) {
    checkOpen(requested);
    if (savepoints.size() == SAVEPOINTS_MAX) {
      throw SqlError.MEMORY_LIMIT.exception(
          "The transaction has %d savepoints. Release some of them.", SAVEPOINTS_MAX);
    }
    ByteString savepoint = Handles.next();
    sql.execute("SAVEPOINT " + name(savepoint));
    savepoints.add(savepoint);
    return savepoint;
  }

  /** Releases a savepoint or rolls back to it. Both invalidate the later savepoints. */
  void endSavepoint(SqlSession sql, ByteString savepoint, boolean release) {
    int position = savepoints.indexOf(savepoint);
    if (position < 0) {
      throw FlightErrors.notFound("The savepoint does not exist in this session's transaction.");
    }
    sql.execute((release ? "RELEASE SAVEPOINT " : "ROLLBACK TO SAVEPOINT ") + name(savepoint));
    savepoints.subList(release ? position : position + 1, savepoints.size()).clear();
  }

  private static String name(ByteString savepoint) {
    return "flight_" + HexFormat.of().formatHex(savepoint.toByteArray());
  }

  private void checkOpen(ByteString requested) {
    if (id.isEmpty() || !id.equals(requested)) {
      throw unknown();
    }
  }

  private static RuntimeException unknown() {
    return FlightErrors.notFound("The transaction has ended, or belongs to another session.");
  }
}
