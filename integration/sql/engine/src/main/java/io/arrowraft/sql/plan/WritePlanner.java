package io.arrowraft.sql.plan;

import io.arrowraft.sql.text.TokenCursor;

/** Plans the statements for which {@code SqlText.isWrite} is true. Thread-safe. */
@FunctionalInterface
public interface WritePlanner {
  /**
   * Returns the plan, which is cached and must not depend on the session except through {@code
   * planning}. It may be called several times for a statement, with fewer parameters each time.
   *
   * @param tokens the statement, with {@code PARAMETER} tokens. {@code INSERT ... VALUES} always
   *     has one row here; see {@link BoundStatement#moreRows}
   */
  PlannedStatement plan(TokenCursor tokens, Planning planning);
}
