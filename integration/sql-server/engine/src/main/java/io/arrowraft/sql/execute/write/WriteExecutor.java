package io.arrowraft.sql.execute.write;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.execute.route.QueryRouter;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.StatementContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
    return statement.plan() instanceof WritePlan.Insert insert
        ? insert(statement, insert, context)
        : new ChangeExecution(context, (WritePlan.Change) statement.plan())
            .run(queries, statement.parameters());
  }

  private UpdateResult insert(
      BoundStatement statement, WritePlan.Insert plan, StatementContext context) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      Optional<UpdateResult> result = new InsertExecution(queries, context, plan).run(statement);
      if (result.isPresent()) {
        return result.get();
      }
      context.effects().undo();
    }
    throw SqlError.LOCK_WAIT_TIMEOUT.exception(
        "Other transactions changed the rows of table %s during each of %d attempts to lock them. Retry the statement.",
        plan.table().tableName(), ATTEMPTS_MAX);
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
