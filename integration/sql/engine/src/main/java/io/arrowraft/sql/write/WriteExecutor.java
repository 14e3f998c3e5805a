package io.arrowraft.sql.write;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlErrors;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.route.QueryRouter;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs DML in the transaction of a statement. Thread-safe. */
public final class WriteExecutor {
  /** Same as the limit of a locking read. */
  private static final int ATTEMPTS_MAX = 256;

  private final QueryRouter queries;

  public WriteExecutor(QueryRouter queries) {
    this.queries = queries;
  }

  /** Applies the writes of a statement whose plan is a {@link WritePlan}. */
  public UpdateResult execute(BoundStatement statement, StatementContext context) {
    try {
      return statement.plan() instanceof WritePlan.Insert insert
          ? insert(statement, insert, context)
          : new ChangeExecution(context, (WritePlan.Change) statement.plan())
              .run(queries, statement.parameters());
    } catch (RuntimeException failure) {
      SqlException error = SqlErrors.translate(failure);
      SqlUser user = context.session().user();
      // The message shows the values that the constraint has read, which may be stored ones.
      if (error.error() == SqlError.CHECK_VIOLATED
          && updatedTables(statement)
              .anyMatch(table -> !user.has(Privilege.SELECT, table.namespace(), table.name()))) {
        throw SqlError.CHECK_VIOLATED.exception(
            "A row violates a CHECK constraint. The details require the SELECT privilege on the table.");
      }
      throw error;
    }
  }

  private UpdateResult insert(
      BoundStatement statement, WritePlan.Insert plan, StatementContext context) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      Optional<UpdateResult> result = new InsertExecution(queries, context, plan).run(statement);
      if (result.isPresent()) {
        return result.get();
      }
    }
    throw SqlError.LOCK_WAIT_TIMEOUT.exception(
        "Other transactions changed the rows of table %s during each of %d attempts to lock them. Retry the statement.",
        plan.table().tableName(), ATTEMPTS_MAX);
  }

  private static Stream<TableName> updatedTables(BoundStatement statement) {
    if (statement.plan() instanceof WritePlan.Insert insert) {
      return insert.onDuplicate() == WritePlan.OnDuplicate.UPDATE
          ? Stream.of(insert.table().tableName())
          : Stream.empty();
    }
    return ((WritePlan.Change) statement.plan())
        .targets().stream().map(target -> target.table().tableName());
  }

  /** Returns the lines of {@code EXPLAIN}. */
  public List<String> explain(BoundStatement statement, StatementContext context) {
    List<String> lines = new ArrayList<>();
    QueryPlan source;
    if (statement.plan() instanceof WritePlan.Insert insert) {
      lines.add("Insert into " + insert.table().tableName() + describe(insert.onDuplicate()));
      source = insert.sources().get(0).query();
    } else {
      WritePlan.Change change = (WritePlan.Change) statement.plan();
      for (WritePlan.Target target : change.targets()) {
        lines.add(
            (target.inputs().isEmpty() ? "Delete from " : "Update ") + target.table().tableName());
      }
      source = change.source();
    }
    queries
        .explain(source, statement.parameters(), context)
        .forEach(line -> lines.add("  " + line));
    return lines;
  }

  private static String describe(WritePlan.OnDuplicate onDuplicate) {
    return switch (onDuplicate) {
      case FAIL -> "";
      case IGNORE -> ", ignore duplicates";
      case REPLACE -> ", replace duplicates";
      case UPDATE -> ", update duplicates";
    };
  }
}
