package io.arrowraft.sql.session;

import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import java.util.function.Consumer;

/** The executable form of a statement that has no plan, such as DDL or {@code SHOW}. */
@FunctionalInterface
public interface SqlCommand {
  /** Checks the user's privileges and runs the command. */
  StatementResult execute(StatementContext context);

  /** Returns a command that has an effect but no result. */
  static SqlCommand withoutResult(Consumer<StatementContext> action) {
    return context -> {
      action.accept(context);
      return UpdateResult.NONE;
    };
  }

  /** Returns whether the session commits its open transaction first, as MySQL does for DDL. */
  default boolean commitsTransaction() {
    return false;
  }

  /** Returns whether the command writes rows in the session's transaction, as DML does. */
  default boolean writesRows() {
    return false;
  }
}
