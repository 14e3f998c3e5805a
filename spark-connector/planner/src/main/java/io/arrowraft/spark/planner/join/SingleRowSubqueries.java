package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.plan.JoinType;
import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;

/**
 * Plans a filter such as {@code WHERE total > (SELECT AVG(total) FROM orders)} as a join with the
 * subquery's only row, which the stores can run.
 */
final class SingleRowSubqueries {
  private SingleRowSubqueries() {}

  /** Returns the uncorrelated subqueries of a filter that always have exactly one row. */
  static List<ScalarSubquery> of(Filter filter) {
    return Trees.expressions(filter, ScalarSubquery.class).stream()
        .filter(subquery -> !subquery.isCorrelated() && hasOneRow(subquery.plan()))
        .distinct()
        .toList();
  }

  private static boolean hasOneRow(LogicalPlan plan) {
    return plan instanceof Project project
        ? hasOneRow(project.child())
        : plan instanceof Aggregate aggregate && aggregate.groupingExpressions().isEmpty();
  }

  /** Applies a filter to the translation of its input. */
  static PlannedRows filter(
      Filter filter, PlannedRows input, Function<LogicalPlan, PlannedRows> subqueryPlanner) {
    PlannedRows rows = input;
    Map<Expression, Expression> columns = new HashMap<>();
    for (ScalarSubquery subquery : of(filter)) {
      Attribute result = subquery.plan().output().head();
      Alias column = Trees.alias(result, result.name());
      PlannedRows value = subqueryPlanner.apply(subquery.plan()).project(List.of(column));
      rows =
          new HashJoin(JoinType.INNER, rows, value, List.of(), List.of())
              .plan(HashJoin.pairColumns(rows, value));
      columns.put(subquery, column.toAttribute());
    }
    Expression condition =
        filter
            .condition()
            .transformDown(Trees.everywhere(part -> columns.getOrDefault(part, part)));
    return rows.filter(Trees.conjuncts(condition)).project(input.output());
  }
}
