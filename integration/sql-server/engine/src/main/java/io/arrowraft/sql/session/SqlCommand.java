package io.arrowraft.sql.session;

import io.arrowraft.sql.result.StatementResult;

/** A parsed statement that does not go through the planner, such as DDL or {@code SHOW}. */
@FunctionalInterface
public interface SqlCommand {
  /** Checks the user's privileges and runs the command. */
  StatementResult execute(StatementContext context);

  /** Returns whether the session commits its open transaction first, as MySQL does for DDL. */
  default boolean commitsTransaction() {
    return false;
  }

  /** Returns whether the command writes rows in the session's transaction, as DML does. */
  default boolean writesRows() {
    return false;
  }
}
