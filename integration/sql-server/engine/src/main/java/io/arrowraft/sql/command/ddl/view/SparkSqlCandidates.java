package io.arrowraft.sql.command.ddl.view;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.expression.limit.ExpressionLimits;
import io.arrowraft.sql.parser.text.QueryText;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.plan.ParameterSlot;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.CurrentTimestamp;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.RuntimeReplaceable;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.Unevaluable;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.types.TimestampType;

/**
 * Proposes Spark SQL for the query of a view in MySQL's dialect. A candidate need not be correct,
 * because {@link ViewQuery} compares its plan with the original.
 *
 * @param plan the resolved plan of the query
 */
record SparkSqlCandidates(SqlText query, LogicalPlan plan) {
  /**
   * Returns the candidates, starting with the one that is closest to the original. Computing one
   * may fail.
   */
  List<Supplier<String>> inOrder() {
    Optional<QueryText.Clauses> split = new QueryText(query).clauses();
    if (split.isEmpty()) {
      return List.of(query::source);
    }
    QueryText.Clauses clauses = split.get();
    return List.of(
        query::source,
        () -> withResolvedExpressions(clauses, clauses.groupBy()),
        () ->
            withResolvedExpressions(
                clauses, clauses.groupBy().flatMap(written -> resolvedGrouping())));
  }

  private String withResolvedExpressions(QueryText.Clauses clauses, Optional<String> groupBy) {
    StringJoiner sql =
        new StringJoiner(" ").add(clauses.head()).add(resolvedColumns()).add(clauses.from());
    clauses.where().ifPresent(written -> sql.add("WHERE").add(resolvedCondition().orElse(written)));
    groupBy.ifPresent(expressions -> sql.add("GROUP BY").add(expressions));
    return sql.add(clauses.tail()).toString().strip();
  }

  private String resolvedColumns() {
    List<LogicalPlan> nodes = Trees.nodes(plan, LogicalPlan.class);
    return Trees.list(plan.output()).stream()
        .map(
            column ->
                sql(definition(column, nodes)) + " AS " + SqlQuoting.identifier(column.name()))
        .collect(Collectors.joining(", "));
  }

  private Optional<String> resolvedCondition() {
    // A filter above an aggregate is the HAVING clause.
    return Trees.nodes(plan, Filter.class).stream()
        .filter(filter -> !(filter.child() instanceof Aggregate))
        .map(Filter::condition)
        .findFirst()
        .filter(condition -> !SubqueryExpression.hasSubquery(condition))
        .map(SparkSqlCandidates::sql);
  }

  private Optional<String> resolvedGrouping() {
    return Trees.nodes(plan, Aggregate.class).stream()
        .findFirst()
        .map(
            aggregate ->
                Trees.list(aggregate.groupingExpressions()).stream()
                    .map(SparkSqlCandidates::sql)
                    .collect(Collectors.joining(", ")));
  }

  /** Replaces the columns that a query block computes with their expressions. */
  private static Expression definition(Expression value, List<LogicalPlan> nodes) {
    for (LogicalPlan node : nodes) {
      if (node instanceof SubqueryAlias) {
        break;
      }
      for (Expression each : Trees.list(node.expressions())) {
        if (each instanceof Alias alias
            && value instanceof Attribute column
            && alias.exprId().equals(column.exprId())) {
          return definition(alias.child(), nodes);
        }
      }
    }
    return value.mapChildren(child -> definition(child, nodes));
  }

  private static String sql(Expression resolved) {
    // Constants may have been converted by functions that only the server has.
    return resolved
        .transformDown(
            Trees.everywhere(
                node ->
                    isConstant(node)
                        ? new Literal(
                            ExpressionLimits.applyEverywhere(node).eval(null), node.dataType())
                        : node))
        .transformUp(Trees.everywhere(SparkSqlCandidates::portable))
        .sql();
  }

  private static boolean isConstant(Expression node) {
    return node.foldable()
        && !node.exists(part -> part instanceof RuntimeReplaceable || part instanceof Unevaluable);
  }

  private static Expression portable(Expression node) {
    if (node instanceof AttributeReference column) {
      // A Spark session may have another name for the catalog.
      List<String> qualifier = Trees.list(column.qualifier());
      return column.withQualifier(
          Trees.seq(qualifier.subList(Math.max(0, qualifier.size() - 1), qualifier.size())));
    }
    return node instanceof ParameterSlot && node.dataType() instanceof TimestampType
        ? new CurrentTimestamp()
        : node;
  }
}
