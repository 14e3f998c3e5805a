package io.arrowraft.sql.write;

import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.route.QueryRouter;
import io.arrowraft.sql.session.StatementContext;
import java.util.ArrayList;
import java.util.List;

/** Runs DML in the transaction of a statement. Thread-safe. */
public final class WriteExecutor {
  private final QueryRouter queries;

  public WriteExecutor(QueryRouter queries) {
    this.queries = queries;
  }

  /** Applies the writes of a statement whose plan is a {@link WritePlan}. */
  public UpdateResult execute(BoundStatement statement, StatementContext context) {
    return statement.plan() instanceof WritePlan.Insert insert
        ? new InsertExecution(queries, context, insert).run(statement)
        : new ChangeExecution(context, (WritePlan.Change) statement.plan())
            .run(queries, statement.parameters());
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
