package io.arrowraft.spark.planner.scan;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2ScanRelation;

/** Finds and replaces the connector's scan in a node of a logical plan. */
public final class ScanRelations {
  private ScanRelations() {}

  public static Optional<TikvScan> scanOf(LogicalPlan plan) {
    return plan instanceof DataSourceV2ScanRelation relation
            && relation.scan() instanceof TikvScan scan
        ? Optional.of(scan)
        : Optional.empty();
  }

  /** Returns the scans of a plan, excluding those in subqueries. */
  public static List<TikvScan> scansOf(LogicalPlan plan) {
    return Trees.list(plan.collectLeaves()).stream()
        .flatMap(leaf -> scanOf(leaf).stream())
        .toList();
  }

  /** Returns whether a plan has this very scan, and not merely an equal one. */
  @SuppressWarnings("ReferenceEquality")
  public static boolean contains(LogicalPlan plan, TikvScan scan) {
    return scansOf(plan).stream().anyMatch(each -> each == scan);
  }

  /** Returns a copy of the relation with a different scan. */
  public static LogicalPlan withScan(LogicalPlan relation, TikvScan scan) {
    return Trees.copy(relation, Map.of("scan", old -> scan));
  }
}
