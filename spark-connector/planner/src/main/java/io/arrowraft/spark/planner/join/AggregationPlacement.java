package io.arrowraft.spark.planner.join;

import io.arrowraft.spark.planner.optimizer.EagerAggregation;
import io.arrowraft.spark.planner.pipeline.PipelineEstimate;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.Comparator;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.trees.TreePattern;

/**
 * Decides whether the largest scan below a join aggregates its rows first. For {@code customers c
 * JOIN orders o ON o.customer_id = c.id GROUP BY c.id}, the customers are too many to send to the
 * stores, so the host receives either all orders or their sums by customer.
 */
record AggregationPlacement(PlanScope scope, Function<LogicalPlan, PlannedRows> inputPlanner) {
  /** The factor by which the stores must reduce the rows of the scan. */
  private static final int SCAN_REDUCTION_MIN = 2;

  /** The factor by which all rows that the host receives must decrease. */
  private static final double TOTAL_REDUCTION_MIN = 1.5;

  /** Returns the aggregation, or an equivalent one for which the host receives fewer rows. */
  Aggregate choose(Aggregate aggregate) {
    if (!aggregate.containsPattern(TreePattern.JOIN())) {
      return aggregate;
    }
    return ScanRelations.scansOf(aggregate).stream()
        .max(Comparator.comparingLong(TikvScan::estimateRowsRead))
        .filter(scan -> scan.rewrite().isOpen() && !scope.isRepeated(scan))
        .filter(scan -> scan.estimateRowsRead() >= scan.rewrite().options().joinsRowsMin())
        .flatMap(scan -> EagerAggregation.into(scan, aggregate, SCAN_REDUCTION_MIN))
        .filter(eager -> isCheaper(eager, aggregate))
        .orElse(aggregate);
  }

  private boolean isCheaper(Aggregate eager, Aggregate original) {
    ScanRelations.scansOf(eager).forEach(scope::markBelowJoin);
    return rowsReceived(eager) * TOTAL_REDUCTION_MIN < rowsReceived(original);
  }

  private double rowsReceived(Aggregate aggregate) {
    PlannedRows input = inputPlanner.apply(aggregate.child());
    PlannedRows reduced =
        Aggregations.split(aggregate, input)
            .map(split -> Aggregations.partial(split, input))
            .orElse(input);
    return new PipelineEstimate(reduced.pipeline()).rowsReceived();
  }
}
