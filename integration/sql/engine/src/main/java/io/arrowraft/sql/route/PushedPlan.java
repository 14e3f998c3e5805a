package io.arrowraft.sql.route;

import io.arrowraft.spark.read.ScanRelations;
import io.arrowraft.spark.read.TikvScan;
import io.arrowraft.spark.shared.ConnectorRules;
import io.arrowraft.spark.shared.catalyst.Trees;
import io.arrowraft.sql.limit.LikeRules;
import io.arrowraft.sql.plan.FixedPointOptimizer;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.optimizer.BooleanSimplification$;
import org.apache.spark.sql.catalyst.optimizer.ConstantFolding$;
import org.apache.spark.sql.catalyst.optimizer.EliminateLimits$;
import org.apache.spark.sql.catalyst.optimizer.LikeSimplification$;
import org.apache.spark.sql.catalyst.optimizer.NullPropagation$;
import org.apache.spark.sql.catalyst.optimizer.PruneFilters$;
import org.apache.spark.sql.catalyst.optimizer.UnwrapCastInBinaryComparison$;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Range;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.Window;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.V2ScanRelationPushDown$;

/** An optimized plan whose scans have received everything that the stores can evaluate. */
record PushedPlan(LogicalPlan plan) {
  /** The assumed number of groups if the keys have no statistics. PostgreSQL assumes the same. */
  private static final long UNKNOWN_VALUES = 200;

  private static final int PASSES_MAX = 8;

  /**
   * The rules that the cached plan could not benefit from, because they need the values of its
   * parameters. They take a fraction of the time of the whole optimizer.
   */
  private static final List<Rule<LogicalPlan>> WITH_VALUES =
      List.of(
          ConstantFolding$.MODULE$,
          NullPropagation$.MODULE$,
          UnwrapCastInBinaryComparison$.MODULE$,
          LikeRules.showHarmless(),
          LikeSimplification$.MODULE$,
          BooleanSimplification$.MODULE$,
          PruneFilters$.MODULE$,
          EliminateLimits$.MODULE$);

  /**
   * The connector's last rules. Its {@code ChunkHeaderAggregateRule} is not needed: it only saves a
   * Spark job, and the stores use chunk headers for any scan.
   */
  private static final List<Rule<LogicalPlan>> INTO_SCANS = ConnectorRules.pushDown();

  /**
   * Pushes operators down. Call it with the plan's {@code SQLConf}.
   *
   * @param optimized an optimized plan with literals and connector tables
   */
  static PushedPlan of(LogicalPlan optimized) {
    return new PushedPlan(repeat(INTO_SCANS, LikeRules.showAll().apply(withScans(optimized))));
  }

  private static LogicalPlan withScans(LogicalPlan plan) {
    LogicalPlan inner =
        plan.transformAllExpressions(
            Trees.everywhere(
                node ->
                    node instanceof SubqueryExpression subquery
                        ? subquery.withNewPlan(withScans(subquery.plan()))
                        : node));
    return V2ScanRelationPushDown$.MODULE$.apply(
        ConnectorRules.beforePushDown(repeat(WITH_VALUES, inner)));
  }

  private static LogicalPlan repeat(List<Rule<LogicalPlan>> rules, LogicalPlan initial) {
    return FixedPointOptimizer.repeat(rules, PASSES_MAX, initial);
  }

  /**
   * Estimated numbers of rows.
   *
   * @param read by the stores
   * @param sent by the stores
   * @param merged the rows that the server joins, sorts or aggregates, and does not just pass on
   */
  record Estimate(long read, long sent, long merged) {}

  /** Estimates the work, from the sizes of regions and the statistics of {@code ANALYZE}. */
  Estimate estimate() {
    return new Estimate(
        sum(
            plan,
            true,
            leaf -> ScanRelations.scanOf(leaf).map(TikvScan::estimateRowsRead).orElse(0L)),
        sum(plan, true, PushedPlan::rowsOf),
        sum(plan, false, PushedPlan::rowsOf));
  }

  private static long rowsOf(LogicalPlan leaf) {
    Optional<TikvScan> scan = ScanRelations.scanOf(leaf);
    if (scan.isPresent()) {
      return scan.get().estimateRowsSent(UNKNOWN_VALUES);
    }
    return leaf instanceof Range range
        ? (long) Math.min(1e15, range.numElements().doubleValue())
        : 0;
  }

  /**
   * Adds a measure of leaves.
   *
   * @param counted whether to include the leaves that are not below a join, sort or aggregate
   */
  private static long sum(LogicalPlan node, boolean counted, ToLongFunction<LogicalPlan> measure) {
    boolean merges =
        node instanceof Join
            || node instanceof Sort
            || node instanceof Aggregate
            || node instanceof Window;
    long total = counted && node.children().isEmpty() ? measure.applyAsLong(node) : 0;
    for (LogicalPlan child : Trees.list(node.children())) {
      total += sum(child, counted || merges, measure);
    }
    for (LogicalPlan subquery : Trees.list(node.subqueries())) {
      total += sum(subquery, counted, measure);
    }
    return total;
  }
}
