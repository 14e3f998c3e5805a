package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.correlation.FirstOccurrence;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.parser.tree.query.WithClause;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationDef;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationDef$;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationRef;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.UnionLoop;
import org.apache.spark.sql.catalyst.plans.logical.UnionLoopRef;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.IntegralType;
import scala.Option;
import scala.collection.immutable.Seq;

/**
 * A {@code WITH} query. Each reference binds it again, as if it were a derived table, unless its
 * result depends on chance.
 */
final class CommonTable {
  private final QueryBinder queries;
  private final WithClause.Definition written;
  private final boolean mayRecurse;
  private final Scope scope;

  /** The definition that all references read; null if each has its own plan. */
  private CTERelationDef shared;

  /** The recursion that is being bound, or null. */
  private Recursion recursion;

  private static final class Recursion {
    final long id = CTERelationDef$.MODULE$.newId();

    /** The rows of the operands that do not refer to the table; null before the first. */
    Supplier<LogicalPlan> anchor;

    int references;
  }

  CommonTable(QueryBinder queries, WithClause.Definition written, boolean mayRecurse, Scope scope) {
    this.queries = queries;
    this.written = written;
    this.mayRecurse = mayRecurse;
    this.scope = scope;
  }

  String name() {
    return written.name();
  }

  /** Returns the rows, with new attributes. */
  LogicalPlan reference() {
    if (recursion != null) {
      return previousLevel();
    }
    queries.countReference();
    if (shared == null) {
      LogicalPlan rows =
          QueryBinder.asTable(
              mayRecurse
                  ? recursive()
                  : SessionCalls.preserveEffects(
                      queries.bind(written.query(), scope), queries.planning()),
              written.columns());
      if (rows.deterministic() || scope.outer() != null) {
        return rows;
      }
      shared =
          new CTERelationDef(
              rows, CTERelationDef$.MODULE$.newId(), Option.empty(), false, Option.empty());
      queries.share(shared);
    }
    return new CTERelationRef(
        shared.id(), true, copies(shared), false, Option.empty(), false, Option.empty(), false);
  }

  private LogicalPlan previousLevel() {
    if (recursion.anchor == null || ++recursion.references > 1) {
      throw invalid(
          "must be a UNION of queries that do not refer to it, followed by queries that refer to it once");
    }
    return new UnionLoopRef(recursion.id, copies(recursion.anchor.get()), false);
  }

  private static Seq<Attribute> copies(LogicalPlan rows) {
    return seq(
        list(rows.output()).stream()
            .map(column -> column.newInstance().withNullability(true))
            .toList());
  }

  private SqlException invalid(String rule) {
    return SqlError.INVALID_RECURSION.exception(
        "Recursive Common Table Expression '%s' %s", name(), rule);
  }

  private LogicalPlan recursive() {
    recursion = new Recursion();
    try {
      return written.query() instanceof Query.Ordered ordered
          ? queries.ordered(loop(ordered.input()), ordered.trailing(), scope)
          : loop(written.query());
    } finally {
      recursion = null;
    }
  }

  private LogicalPlan loop(Query query) {
    if (!(query instanceof Query.SetOperation union
        && union.operator() == Query.SetOperator.UNION)) {
      return queries.bind(query, scope.with(this));
    }
    List<LogicalPlan> anchors = new ArrayList<>();
    List<LogicalPlan> steps = new ArrayList<>();
    for (Query operand : union.operands()) {
      recursion.references = 0;
      LogicalPlan rows = queries.bind(operand, scope.with(this));
      if (recursion.references == 0 && !steps.isEmpty()) {
        throw invalid("must have its recursive queries last");
      } else if (recursion.references > 0 && !isLinear(rows)) {
        throw invalid(
            "cannot be read in a subquery, an aggregate, a window or the inner side of an outer join");
      }
      (recursion.references == 0 ? anchors : steps).add(rows);
      recursion.anchor = () -> anchor(anchors, union.all());
    }
    if (steps.isEmpty()) {
      return QueryBinder.combine(Query.SetOperator.UNION, union.all(), anchors);
    }
    LogicalPlan anchor = anchor(anchors, true);
    List<Attribute> columns = list(anchor.output());
    steps.replaceAll(each -> convertedTo(columns, each));
    LogicalPlan step = QueryBinder.combine(Query.SetOperator.UNION, true, steps);
    return new UnionLoop(
        recursion.id,
        union.all() ? anchor : firstOccurrences(anchor),
        union.all() ? step : firstOccurrences(step),
        seq(columns.stream().map(column -> NamedExpression.newExprId()).toList()),
        Option.empty(),
        Option.empty());
  }

  private LogicalPlan firstOccurrences(LogicalPlan rows) {
    List<Expression> columns =
        list(rows.output()).stream()
            .<Expression>map(
                column -> ExpressionBinder.sortOrder(MySqlFunctions.groupingKey(column), true))
            .toList();
    return new Filter(new FirstOccurrence(recursion.id, columns), rows);
  }

  /** Returns whether each row of the previous level contributes to a plan independently. */
  private boolean isLinear(LogicalPlan node) {
    if (node instanceof Join join) {
      return (!join.joinType().equals(RightOuter$.MODULE$) && isLinear(join.left()))
          || (!join.joinType().equals(LeftOuter$.MODULE$) && isLinear(join.right()));
    }
    return node instanceof UnionLoopRef reference
        ? reference.loopId() == recursion.id
        : (node instanceof Project || node instanceof Filter || node instanceof SubqueryAlias)
            && isLinear(node.children().head());
  }

  /** The anchor fixes the types, in which an integer is a BIGINT. */
  private LogicalPlan anchor(List<LogicalPlan> parts, boolean all) {
    LogicalPlan rows =
        QueryBinder.asTable(
            QueryBinder.combine(Query.SetOperator.UNION, all, parts), written.columns());
    return QueryBinder.converted(
        rows,
        list(rows.output()).stream()
            .map(
                column ->
                    column.dataType() instanceof IntegralType
                        ? MySqlFunctions.assign(column, DataTypes.LongType)
                        : column)
            .toList());
  }

  private static LogicalPlan convertedTo(List<Attribute> columns, LogicalPlan rows) {
    List<Attribute> output = list(rows.output());
    QueryBinder.requireSameWidth(columns, output);
    return QueryBinder.converted(
        rows,
        IntStream.range(0, output.size())
            .mapToObj(i -> MySqlFunctions.assign(output.get(i), columns.get(i).dataType()))
            .toList());
  }
}
