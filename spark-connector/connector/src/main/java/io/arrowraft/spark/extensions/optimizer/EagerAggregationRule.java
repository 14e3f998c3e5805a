package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.EagerAggregation;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.Comparator;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Subquery;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.trees.TreePattern;

/** Applies {@link EagerAggregation} to the joins that Spark runs. */
public final class EagerAggregationRule extends Rule<LogicalPlan> {
  /** The factor by which the stores must reduce the rows to justify the work of grouping them. */
  private static final int REDUCTION_MIN = 4;

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (plan instanceof Subquery) {
      return plan; // rewritten with the whole query, when its copies elsewhere are known
    }
    SharedSubplans shared = new SharedSubplans(plan);

    return plan.transformDownWithSubqueries(
        Trees.everywhere(
            node ->
                node instanceof Aggregate aggregate && node.containsPattern(TreePattern.JOIN())
                    ? pushed(aggregate, shared)
                    : node));
  }

  private static LogicalPlan pushed(Aggregate aggregate, SharedSubplans shared) {
    return ScanRelations.scansOf(aggregate).stream()
        .filter(scan -> scan.rewrite().isOpen() && scan.acceptsAlignment())
        .filter(scan -> scan.estimateRowsRead() >= scan.rewrite().options().joinsRowsMin())
        .sorted(Comparator.comparingLong(TikvScan::estimateRowsRead).reversed())
        .flatMap(
            scan ->
                EagerAggregation.into(scan, aggregate, REDUCTION_MIN)
                    .filter(split -> !mayGetBroadcastKeys(scan, aggregate))
                    .filter(split -> shared.around(scan, aggregate.child()).isEmpty())
                    .stream())
        .findFirst()
        .orElse(aggregate);
  }

  /** A scan that aggregates cannot be filtered by the keys of a broadcast. */
  private static boolean mayGetBroadcastKeys(TikvScan scan, Aggregate aggregate) {
    return Trees.nodes(aggregate.child(), Join.class).stream()
        .filter(join -> ScanRelations.contains(join, scan))
        .map(join -> ScanRelations.contains(join.left(), scan) ? join.right() : join.left())
        .anyMatch(
            other -> !DynamicPruningFilters.readsOnlyTikvScans(other) && Broadcasts.isSmall(other));
  }
}
