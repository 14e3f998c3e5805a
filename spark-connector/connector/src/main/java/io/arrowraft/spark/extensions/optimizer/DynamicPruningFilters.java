package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.scan.ScanRelations;
import java.util.function.Predicate;
import org.apache.spark.sql.catalyst.expressions.DynamicPruningSubquery;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.trees.TreePattern;

/** Helpers for the dynamic pruning filters on the connector's scans. */
public final class DynamicPruningFilters {
  private DynamicPruningFilters() {}

  /** Returns whether the plan has a dynamic pruning filter on any scan. */
  public static boolean existIn(LogicalPlan plan) {
    return plan.containsPattern(TreePattern.DYNAMIC_PRUNING_SUBQUERY());
  }

  /**
   * Removes the matching dynamic pruning filters from a node. The result is unaffected, because the
   * joins drop the same rows.
   */
  public static LogicalPlan without(LogicalPlan node, Predicate<DynamicPruningSubquery> unwanted) {
    if (!(node instanceof Filter filter)) {
      return node;
    }
    LogicalPlan reduced =
        Trees.withoutConjuncts(
            filter,
            each -> each instanceof DynamicPruningSubquery pruning && unwanted.test(pruning));
    return reduced != filter && readsOnlyTikvScans(filter) ? reduced : filter;
  }

  public static boolean readsOnlyTikvScans(LogicalPlan plan) {
    return Trees.list(plan.collectLeaves()).stream()
        .allMatch(leaf -> ScanRelations.scanOf(leaf).isPresent());
  }
}
