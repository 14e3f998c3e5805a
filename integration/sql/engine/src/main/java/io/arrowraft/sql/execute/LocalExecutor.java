package io.arrowraft.sql.execute;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.StatementContext;

/** Runs plans in the server, on the table API. Thread-safe. */
public final class LocalExecutor {
  public LocalExecutor(EngineContext engine) {}

  /** Starts a query. */
  public RowStream execute(QueryPlan plan, Object[] parameters, StatementContext context) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }
}
