package io.arrowraft.sql.bind;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.PlannedStatement;

/** Plans the queries and DML of one dialect. Thread-safe. */
public interface StatementPlanner {
  /**
   * Returns the plan, which is cached and must not depend on the session except through {@code
   * planning}. It may be called several times for a statement, with fewer parameters each time.
   *
   * @param statement the statement with parameters for its values. {@code INSERT ... VALUES} always
   *     has one row here; see {@link BoundStatement#moreRows}
   */
  PlannedStatement plan(SqlText statement, Planning planning);
}
