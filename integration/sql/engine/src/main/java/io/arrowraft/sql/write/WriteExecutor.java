package io.arrowraft.sql.write;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.route.QueryRouter;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.StatementContext;
import java.util.List;

/** Runs DML in the transaction of a statement. Thread-safe. */
public final class WriteExecutor {
  public WriteExecutor(EngineContext engine, QueryRouter queries) {}

  /** Applies the writes. */
  public UpdateResult execute(WritePlan plan, Object[] parameters, StatementContext context) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Returns the lines of {@code EXPLAIN}. */
  public List<String> explain(WritePlan plan, Object[] parameters, StatementContext context) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }
}
