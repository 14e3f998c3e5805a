package io.arrowraft.sql.ddl;

import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import java.util.function.Consumer;

/** A parsed DDL statement, in either syntax. */
@FunctionalInterface
interface SchemaStatement {
  StatementResult run(SchemaExecutor schemas);

  /** Returns a statement that has no result. */
  static SchemaStatement of(Consumer<SchemaExecutor> action) {
    return schemas -> {
      action.accept(schemas);
      return UpdateResult.NONE;
    };
  }
}
