package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;

/**
 * Removes nested dynamic pruning filters from the connector's scans. Each such filter contains a
 * copy of its join's build side. Spark creates one for any column that a scan can filter by, and
 * the connector's scans offer all columns, so the plan would double in size with each join of a
 * chain (TPC-DS q64 joins 18 tables). This rule must precede all rules that traverse subqueries.
 */
public final class NestedPruningRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return DynamicPruningFilters.existIn(plan)
        ? plan.transformUp(
            Trees.everywhere(
                node ->
                    DynamicPruningFilters.without(
                        node, pruning -> DynamicPruningFilters.existIn(pruning.plan()))))
        : plan;
  }
}
