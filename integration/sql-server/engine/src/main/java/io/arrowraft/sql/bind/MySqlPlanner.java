package io.arrowraft.sql.bind;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.optimize.PlanTrees;
import io.arrowraft.sql.optimize.PlannedStatement;
import io.arrowraft.sql.optimize.Planning;
import io.arrowraft.sql.optimize.QueryPlan;
import io.arrowraft.sql.optimize.SessionQuery;
import io.arrowraft.sql.optimize.StatementPlanner;
import io.arrowraft.sql.parser.StatementParser;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.query.DataStatement;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.session.SqlMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.DoubleType;
import scala.Option;

/** Plans the queries and DML of MySQL's dialect. Thread-safe. */
public final class MySqlPlanner implements StatementPlanner {
  @Override
  public PlannedStatement plan(SqlText text, Planning planning) {
    DataStatement statement = StatementParser.parse(text, text.tokens());
    MySqlFunctions.setModes(
        planning.isStrict() && failsOnInvalidValues(statement),
        planning.hasMode(SqlMode.ERROR_FOR_DIVISION_BY_ZERO),
        planning.hasMode(SqlMode.NO_UNSIGNED_SUBTRACTION));
    QueryBinder queries = new QueryBinder(planning);
    if (statement instanceof DataStatement.Insert insert) {
      return new InsertBinder(queries, insert).plan();
    } else if (statement instanceof DataStatement.Change change) {
      return new ChangeBinder(queries, change).plan();
    }
    DataStatement.Read read = (DataStatement.Read) statement;
    queries.setDestination(
        read.query(), read.into() == null ? Destination.CLIENT : Destination.VARIABLES);
    LogicalPlan bound =
        ImplicitOrder.enforce(withFiniteResults(queries.bind(read.query(), Scope.EMPTY)));
    if (read.into() != null) {
      bound =
          QueryBinder.converted(
              bound, Trees.list(bound.output()).stream().map(MySqlFunctions::forVariable).toList());
    }
    QueryPlan rows = queries.optimize(bound).skipping(offset(read.query()));
    Optional<List<String>> into = Optional.ofNullable(read.into());
    if (into.filter(names -> !names.isEmpty() && names.size() != rows.columns().size())
        .isPresent()) {
      throw SqlError.SET_OPERAND_COLUMNS.exception(
          "The query has %d columns, but INTO has %d variables.",
          rows.columns().size(), read.into().size());
    }
    Optional<QueryPlan> total =
        Optional.of(read.query())
            .filter(MySqlPlanner::countsFoundRows)
            .map(query -> count(withoutLimit(query), new QueryBinder(planning)));
    return total.isEmpty() && into.isEmpty() ? rows : new SessionQuery(rows, total, into);
  }

  /** Returns whether the first query block has {@code SQL_CALC_FOUND_ROWS}. */
  private static boolean countsFoundRows(Query query) {
    if (query instanceof Query.With with) {
      return countsFoundRows(with.body());
    } else if (query instanceof Query.Ordered ordered) {
      return countsFoundRows(ordered.input());
    } else if (query instanceof Query.SetOperation set) {
      return countsFoundRows(set.operands().get(0));
    }
    return query instanceof Query.Select select && select.countsFoundRows();
  }

  private static int offset(Query query) {
    if (query instanceof Query.With with) {
      return offset(with.body());
    } else if (query instanceof Query.Ordered ordered) {
      return ordered.tail().offset();
    }
    return query instanceof Query.Select select ? select.tail().offset() : 0;
  }

  private static Query withoutLimit(Query query) {
    if (query instanceof Query.With with) {
      return new Query.With(with.recursive(), with.tables(), withoutLimit(with.body()));
    } else if (query instanceof Query.Select select) {
      return select.withTail(Query.Tail.NONE);
    }
    return query instanceof Query.Ordered ordered ? ordered.input() : query;
  }

  private static QueryPlan count(Query query, QueryBinder queries) {
    Expression count =
        MySqlFunctions.aggregate("count", List.of(PlanTrees.literal(1)), false, List.of());
    return queries.optimize(
        new Aggregate(
            Trees.seq(List.of()),
            Trees.seq(List.of(PlanTrees.alias(count, "found"))),
            queries.bind(query, Scope.EMPTY),
            Option.empty()));
  }

  private static boolean failsOnInvalidValues(DataStatement statement) {
    return (statement instanceof DataStatement.Insert insert && !insert.ignore())
        || (statement instanceof DataStatement.Change change && !change.ignore());
  }

  /** Infinity propagates, so checking only the results keeps the operators in the stores. */
  private static LogicalPlan withFiniteResults(LogicalPlan rows) {
    return QueryBinder.converted(
        rows,
        Trees.list(rows.output()).stream()
            .map(
                column ->
                    column.dataType() instanceof DoubleType
                            && !(PlanTrees.definition(rows, column) instanceof Attribute)
                        ? MySqlFunctions.finite(column)
                        : column)
            .toList());
  }

  /** Returns a planner of a query that also records the columns that its stars select, as SQL. */
  public static StatementPlanner recording(Map<Query.Star, String> stars) {
    return (text, planning) -> {
      QueryBinder queries = new QueryBinder(planning);
      queries.stars = stars;
      if (!(StatementParser.parse(text, text.tokens()) instanceof DataStatement.Read read)
          || read.into() != null) {
        throw SqlError.SYNTAX.exception("A view needs a query without INTO.");
      }
      return queries.optimize(queries.bind(read.query(), Scope.EMPTY));
    };
  }

  /** Returns a planner of the query that selects one value, whichever tokens it is given. */
  public static StatementPlanner selecting(Expr value) {
    return (text, planning) -> {
      QueryBinder queries = new QueryBinder(planning);
      return queries.optimize(queries.bind(new Query.Values(List.of(List.of(value))), Scope.EMPTY));
    };
  }
}
