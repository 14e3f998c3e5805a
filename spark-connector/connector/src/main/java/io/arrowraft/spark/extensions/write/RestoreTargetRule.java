package io.arrowraft.spark.extensions.write;

import io.arrowraft.spark.planner.catalyst.Trees;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/** Puts the table back in place of a {@link PendingTarget} when resolution is complete. */
public final class RestoreTargetRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperatorsUp(Trees.everywhere(RestoreTargetRule::restored));
  }

  private static LogicalPlan restored(LogicalPlan node) {
    return WriteCommands.isInsert(node)
            && node.productElement(0) instanceof DataSourceV2Relation target
            && target.table() instanceof PendingTarget pending
        ? WriteCommands.withTarget(node, WriteCommands.withTable(target, pending.table()))
        : node;
  }
}
