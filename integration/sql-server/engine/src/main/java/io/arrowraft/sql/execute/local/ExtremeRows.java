package io.arrowraft.sql.execute.local;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.execute.local.access.ScanHints;
import io.arrowraft.sql.execute.local.runtime.SortComparators;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateFunction;
import org.apache.spark.sql.catalyst.expressions.aggregate.Max;
import org.apache.spark.sql.catalyst.expressions.aggregate.Min;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;

/** Rewrites {@code min} and {@code max} of indexed columns to read one row each. */
final class ExtremeRows {
  private ExtremeRows() {}

  /**
   * Returns, for each function of an aggregate without groups, a plan for the only input row that
   * it needs. Returns none unless all functions are {@code min} or {@code max} and a scan provides
   * their orders.
   */
  static List<LogicalPlan> of(Aggregate aggregate, PlanCosts costs) {
    if (!aggregate.groupingExpressions().isEmpty() || !aggregate.child().deterministic()) {
      return List.of();
    }
    List<LogicalPlan> plans = new ArrayList<>();
    for (NamedExpression result : Trees.list(aggregate.aggregateExpressions())) {
      for (AggregateExpression call : Trees.nodes((Expression) result, AggregateExpression.class)) {
        AggregateFunction function = call.aggregateFunction();
        if (!(function instanceof Min || function instanceof Max) || call.filter().isDefined()) {
          return List.of();
        }
        Expression value = function.children().head();
        List<SortOrder> keys = List.of(SortComparators.key(value, function instanceof Min));
        LogicalPlan rows = new Filter(new IsNotNull(value), aggregate.child());
        ScanHints first =
            ScanHints.NONE.withOrder(
                new ScanHints.Order(keys, null), new ScanHints.Limit(() -> 1, true));
        if (!costs.of(rows, first).ordered()) {
          return List.of();
        }
        plans.add(
            new GlobalLimit(
                new Literal(1, DataTypes.IntegerType),
                new Sort(Trees.seq(keys), true, rows, Option.empty())));
      }
    }
    return plans;
  }
}
