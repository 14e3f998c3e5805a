package io.arrowraft.spark.extensions;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.write.CollatedUpsertLayout;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;

/** Applies a write's {@link CollatedUpsertLayout} to its input. */
final class CollatedUpsertRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.transformDown(Trees.everywhere(CollatedUpsertRule::withLayout));
  }

  private static LogicalPlan withLayout(LogicalPlan node) {
    return TargetReadsRule.writeOf(node) instanceof CollatedUpsertLayout.Holder write
        ? write.collatedLayout().map(layout -> node.mapChildren(layout::applyOnce)).orElse(node)
        : node;
  }
}
