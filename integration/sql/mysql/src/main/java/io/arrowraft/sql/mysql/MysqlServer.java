package io.arrowraft.sql.mysql;

import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.error.SqlError;

/** Serves the MySQL protocol. */
public final class MysqlServer implements AutoCloseable {
  private MysqlServer() {}

  /** Listens on the address in the engine's settings. */
  public static MysqlServer start(SqlEngine engine) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Returns the port on which the server listens. */
  public int port() {
    return 0;
  }

  /** Closes all connections, but not the engine. */
  @Override
  public void close() {}
}
