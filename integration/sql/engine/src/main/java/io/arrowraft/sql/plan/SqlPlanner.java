package io.arrowraft.sql.plan;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.text.SqlText;
import io.arrowraft.sql.text.SqlValue;
import java.util.List;

/** Plans queries and DML with Catalyst, and caches the plans. Thread-safe. */
public final class SqlPlanner {
  public SqlPlanner(EngineContext engine) {}

  /**
   * Returns a plan that is valid for the schemas that the statement reads, and checks the
   * privileges of the user.
   */
  public BoundStatement plan(SqlText text, List<SqlValue> arguments, StatementContext context) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }

  /** Returns the result columns of a statement whose arguments are unknown; none for DML. */
  public List<ResultColumn> describe(SqlText text, StatementContext context) {
    throw SqlError.UNSUPPORTED.exception("Not supported yet.");
  }
}
