package io.arrowraft.sql;

import io.arrowraft.config.Configuration;
import io.arrowraft.sql.account.SqlAccounts;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.text.Dialect;
import io.micrometer.core.instrument.MeterRegistry;

/** The SQL engine of one server, without a protocol. Thread-safe. */
public final class SqlEngine implements AutoCloseable {
  public SqlEngine() {}

  /** Connects to the cluster that the settings name. */
  public static SqlEngine start(Configuration settings, MeterRegistry meters) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Returns the shared resources. */
  public EngineContext context() {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Returns the users. */
  public SqlAccounts accounts() {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /**
   * Opens a session. {@code disconnect} closes the connection of the client when the session is
   * killed.
   */
  public SqlSession open(SqlUser user, Dialect dialect, String clientAddress, Runnable disconnect) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  @Override
  public void close() {}
}
