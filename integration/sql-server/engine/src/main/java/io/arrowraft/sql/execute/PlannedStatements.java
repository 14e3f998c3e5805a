package io.arrowraft.sql.execute;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.execute.route.QueryRouter;
import io.arrowraft.sql.execute.write.WriteExecutor;
import io.arrowraft.sql.expression.collation.CollationRule;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementTraits;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.PlannedStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.SessionQuery;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.prepare.SqlPlanner;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.TableLocks;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.unsafe.types.UTF8String;

/** Plans and runs queries and DML. Thread-safe. */
public record PlannedStatements(SqlPlanner planner, QueryRouter queries, WriteExecutor writes) {
  /** Returns whether preparing a statement plans it, to check it and to find its columns. */
  public static boolean canDescribe(SqlText text) {
    return StatementTraits.startsQueryOrDml(text) || text.isWrite();
  }

  /** Starts a query, or applies DML. */
  public StatementResult execute(SqlText text, List<SqlValue> arguments, StatementContext context) {
    BoundStatement bound;
    try {
      bound = planner.plan(text, arguments, context);
    } catch (Exception rejected) {
      // Catalyst throws checked exceptions without declaring them.
      Optional<StatementResult> external = queries.executeExternal(text, context);
      if (external.isEmpty()) {
        throw rejected;
      }
      return external.get();
    }
    return execute(bound, context);
  }

  /** Runs a statement that has already been planned. */
  public StatementResult execute(BoundStatement bound, StatementContext context) {
    if (bound.plan() instanceof QueryPlan query) {
      return start(query, bound, context);
    } else if (bound.plan() instanceof SessionQuery query) {
      return execute(query, bound, context);
    }
    TableLocks locks = context.session().tableLocks();
    if (locks.restrictsWrites()) {
      ((WritePlan) bound.plan())
          .writtenTables()
          .forEach(table -> locks.beforeWrite(table.tableName()));
    }
    UpdateResult result = writes.execute(bound, context);
    locks.afterWrite();
    return result;
  }

  private QueryResult start(QueryPlan query, BoundStatement bound, StatementContext context) {
    if (!query.tables().isEmpty()) {
      context.session().tableLocks().beforeQuery();
    }
    context.effects().setOffset(query.offset());
    return new QueryResult(query.columns(), queries.execute(query, bound.parameters(), context));
  }

  private StatementResult execute(
      SessionQuery query, BoundStatement bound, StatementContext context) {
    if (query.total().isPresent()) {
      try (RowStream total = start(query.total().get(), bound, context).rows()) {
        context.effects().setFoundRows(total.next().getLong(0));
      }
      context.effects().undo();
    }
    QueryResult result = start(query.rows(), bound, context);
    return query.into().isEmpty()
        ? result
        : assign(query.rows(), result, query.into().get(), context);
  }

  private static UpdateResult assign(
      QueryPlan query, QueryResult result, List<String> variables, StatementContext context) {
    try (RowStream rows = result.rows()) {
      InternalRow row = rows.next();
      if (row == null) {
        context
            .session()
            .warn(SqlError.NO_DATA, "No data - zero rows fetched, selected, or processed");
        return UpdateResult.NONE;
      }
      for (int i = 0; i < variables.size(); i++) {
        context.effects().assign(variables.get(i), forVariable(query, row, i, context));
      }
      if (rows.next() != null) {
        throw SqlError.MORE_THAN_ONE_ROW.exception("Result consisted of more than one row");
      }
      return variables.isEmpty() ? UpdateResult.NONE : new UpdateResult(1, 1, 0);
    }
  }

  private static SqlValue forVariable(
      QueryPlan query, InternalRow row, int position, StatementContext context) {
    ResultColumn column = query.columns().get(position);
    Object value = row.isNullAt(position) ? null : row.get(position, column.type());
    if (value instanceof UTF8String text) {
      Optional<String> collation =
          CollationRule.ofColumns(query.resolved())
              .get(position)
              .filter(name -> !name.equals(context.session().collation()));
      return new SqlValue(text.copy(), column.type(), collation);
    }
    return column.wide() && value instanceof Decimal number
        ? SqlValue.ofDecimal(number.toJavaBigDecimal())
        : SqlValue.forVariable(value, column.type());
  }

  /** Returns the lines of {@code EXPLAIN}. */
  public List<String> explain(BoundStatement bound, StatementContext context) {
    PlannedStatement plan =
        bound.plan() instanceof SessionQuery outer ? outer.rows() : bound.plan();
    return plan instanceof QueryPlan query
        ? queries.explain(query, bound.parameters(), context)
        : writes.explain(bound, context);
  }

  /** Returns the value of an expression, as a variable holds it. */
  public SqlValue evaluate(SqlText expression, List<SqlValue> arguments, StatementContext context) {
    boolean mysql = expression.dialect() == Dialect.MYSQL;
    // INTO converts the value for a variable. Only the rows of its plan are used.
    SqlText query =
        SqlText.parse(
            "SELECT (" + expression.source() + (mysql ? ") INTO @value" : ")"),
            expression.dialect(),
            expression.options());
    if (mysql) {
      BoundStatement bound = planner.plan(query, arguments, context);
      QueryPlan plan = ((SessionQuery) bound.plan()).rows();
      try (RowStream rows = start(plan, bound, context).rows()) {
        return forVariable(plan, rows.next(), 0, context);
      }
    }
    QueryResult result = (QueryResult) execute(query, arguments, context);
    try (RowStream rows = result.rows()) {
      ResultColumn column = result.columns().get(0);
      return new SqlValue(InternalRow.copyValue(rows.next().get(0, column.type())), column.type());
    }
  }
}
