package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.extensions.optimizer.DynamicPruningFilters;
import io.arrowraft.spark.planner.catalyst.Trees;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.UnionLoop;
import org.apache.spark.sql.catalyst.rules.Rule;

/**
 * Removes dynamic pruning filters from the connector's scans in a recursive CTE. Spark re-analyzes
 * the optimized subplans for each iteration and fails if they contain such a filter. The subplans
 * are also re-optimized, and receive their join keys then. This rule must follow all rules that add
 * dynamic pruning.
 *
 * <p>Affects Spark 4.1 to 4.3. No Spark ticket is known.
 */
public final class RecursionRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return DynamicPruningFilters.existIn(plan)
        ? plan.transformUpWithSubqueries(
            Trees.everywhere(node -> node instanceof UnionLoop ? unpruned(node) : node))
        : plan;
  }

  private static LogicalPlan unpruned(LogicalPlan loop) {
    return loop.transformUpWithSubqueries(
        Trees.everywhere(node -> DynamicPruningFilters.without(node, any -> true)));
  }
}
