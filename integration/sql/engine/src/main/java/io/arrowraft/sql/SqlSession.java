package io.arrowraft.sql;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.text.SqlText;
import io.arrowraft.sql.text.SqlValue;
import java.util.List;

/**
 * A client session. It runs one statement at a time, on the calling thread, and reports every
 * failure as an {@link SqlException}.
 */
public final class SqlSession implements AutoCloseable {
  public SqlSession() {}

  /** Runs a statement without placeholders. */
  public StatementResult execute(String sql) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Runs a statement. The stream of an earlier result is closed first. */
  public StatementResult execute(SqlText text, List<SqlValue> arguments) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Runs a command of a protocol, such as bulk ingestion, as one statement. */
  public StatementResult execute(String description, SqlCommand command) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Checks a statement and describes its result. */
  public PreparedSql prepare(String sql) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Changes the current namespace. */
  public void use(String database) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Returns the state. */
  public SessionState state() {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Returns whether a transaction is open. */
  public boolean inTransaction() {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Returns whether autocommit is on. */
  public boolean isAutocommit() {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Returns the number of warnings of the last statement. */
  public int warningCount() {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Rolls back, and restores the default variables. */
  public void reset() {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Cancels the running statement, if there is one. Any thread may call it. */
  public void cancel() {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  @Override
  public void close() {}
}
