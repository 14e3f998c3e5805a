package io.arrowraft.sql.command.ddl.apply;

import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import java.util.function.Consumer;

/** A parsed DDL statement, in either syntax. */
@FunctionalInterface
public interface SchemaStatement {
  StatementResult run(SchemaExecutor schemas);

  /** Returns whether the session commits its open transaction first. */
  default boolean commitsTransaction() {
    return true;
  }

  /** Returns a statement that only reads, and therefore leaves an open transaction open. */
  static SchemaStatement readOnly(SchemaStatement statement) {
    return new SchemaStatement() {
      @Override
      public StatementResult run(SchemaExecutor schemas) {
        return statement.run(schemas);
      }

      @Override
      public boolean commitsTransaction() {
        return false;
      }
    };
  }

  /** Returns a statement that has no result. */
  static SchemaStatement of(Consumer<SchemaExecutor> action) {
    return schemas -> {
      action.accept(schemas);
      return UpdateResult.NONE;
    };
  }
}
