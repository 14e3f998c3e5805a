package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.scan.AlignedRanges;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.ScanRewrite;
import io.arrowraft.spark.planner.scan.TikvScan;
import io.arrowraft.spark.planner.version.SparkInternals;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.expressions.TransformExpression;
import org.apache.spark.sql.catalyst.planning.ExtractEquiJoinKeys;
import org.apache.spark.sql.catalyst.plans.FullOuter$;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.JoinHint;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Repartition;
import org.apache.spark.sql.catalyst.plans.logical.Subquery;
import org.apache.spark.sql.catalyst.plans.physical.Partitioning;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.LogicalRDD;
import org.apache.spark.sql.execution.adaptive.AdaptiveSparkPlanExec;
import org.apache.spark.sql.execution.columnar.InMemoryRelation;
import scala.Option;
import scala.collection.immutable.Seq;

/**
 * Removes the shuffle from joins and aggregations on a prefix of the primary key. The rule gives
 * their scans the same {@link AlignedRanges} and declares these as the scans' partitioning. Spark
 * then plans a storage-partitioned join, which needs no sort because each task is in key order.
 *
 * <p>The declared partitioning is true whichever operators Spark chooses, so a wrong prediction of
 * the join strategy does not affect the result. {@link SharedSubplans} keep their exchange.
 */
public final class AlignedRangesRule extends Rule<LogicalPlan> {
  /** A scan whose leading primary key columns are exactly the given keys, in some order. */
  private record KeyedScan(LogicalPlan relation, TikvScan scan, List<Integer> order) {}

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    // Subqueries are aligned with the whole query, when their copies elsewhere are known.
    LogicalPlan aligned = plan instanceof Subquery ? plan : alignWithSubqueries(plan);
    return settingsAllowAlignment() && !SparkInternals.allowsKeySubsets(conf())
        ? aligned
        : aligned.transformUp(Trees.everywhere(AlignedRangesRule::hideStoredRanges));
  }

  private boolean settingsAllowAlignment() {
    return conf().v2BucketingEnabled()
        && !conf().v2BucketingShuffleEnabled() // Spark would evaluate the transform
        && !conf().v2BucketingPartiallyClusteredDistributionEnabled();
  }

  /**
   * Hides the partitioning of a cache or checkpoint that was aligned under other settings.
   * Coalescing to the same number of partitions moves no data.
   */
  private static LogicalPlan hideStoredRanges(LogicalPlan node) {
    if (node instanceof Repartition outer
        && outer.child() instanceof Repartition inner
        && !outer.shuffle()
        && outer.numPartitions() == inner.numPartitions()) {
      return inner; // Spark repeats the rule until the plan no longer changes.
    }
    Partitioning partitioning = null;
    if (node instanceof InMemoryRelation cache) {
      partitioning =
          cache.cachedPlan() instanceof AdaptiveSparkPlanExec adaptive
              ? adaptive.executedPlan().outputPartitioning()
              : cache.cachedPlan().outputPartitioning();
    } else if (node instanceof LogicalRDD checkpoint) {
      partitioning = checkpoint.outputPartitioning();
    }
    return isByKeyRange(partitioning)
        ? new Repartition(partitioning.numPartitions(), false, node)
        : node;
  }

  /** Inspects a partitioning without naming its class, which differs between Spark versions. */
  private static boolean isByKeyRange(Partitioning partitioning) {
    return partitioning instanceof Expression keys
        && Trees.nodes(keys, TransformExpression.class).stream()
            .anyMatch(transform -> transform.function() instanceof KeyRangeFunction);
  }

  private LogicalPlan alignWithSubqueries(LogicalPlan plan) {
    SharedSubplans shared = new SharedSubplans(plan);
    return alignScans(plan, shared)
        .transformAllExpressionsWithSubqueries(
            Trees.everywhere(
                part ->
                    part instanceof ScalarSubquery subquery
                        ? subquery.withNewPlan(alignScans(subquery.plan(), shared))
                        : part));
  }

  private LogicalPlan alignScans(LogicalPlan plan, SharedSubplans shared) {
    // Dynamic pruning reuses a broadcast only if its copy of the build side equals the original.
    if (DynamicPruningFilters.existIn(plan) || plan.isStreaming() || !settingsAllowAlignment()) {
      return plan;
    }
    IdentityHashMap<LogicalPlan, LogicalPlan> aligned = new IdentityHashMap<>();
    // Joins near the root come first, because they include the scans of the joins below them.
    for (Join join : Trees.nodes(plan, Join.class)) {
      align(ofShuffledJoin(join), join.children(), shared, aligned);
    }
    for (Aggregate aggregate : Trees.nodes(plan, Aggregate.class)) {
      for (Expression key : Trees.list(aggregate.groupingExpressions())) {
        align(
            scans(List.of(key), aggregate.child()), Trees.seq(List.of(aggregate)), shared, aligned);
      }
    }
    return plan.transformUp(Trees.everywhere(node -> aligned.getOrDefault(node, node)));
  }

  /**
   * @param shuffled the plans whose exchanges the alignment removes
   */
  private static void align(
      List<KeyedScan> scans,
      Seq<LogicalPlan> shuffled,
      SharedSubplans shared,
      IdentityHashMap<LogicalPlan, LogicalPlan> aligned) {
    if (scans.isEmpty()
        || scans.stream()
            .anyMatch(
                each ->
                    aligned.containsKey(each.relation())
                        || shuffled.exists(
                            input -> shared.around(each.scan(), input).isPresent()))) {
      return;
    }
    long group = NamedExpression.newExprId().id();
    AlignedRanges.of(scans.stream().map(KeyedScan::scan).toList(), scans.get(0).order().size())
        .ifPresent(
            ranges ->
                scans.forEach(
                    each -> aligned.put(each.relation(), partitioned(each, ranges, group))));
  }

  private static LogicalPlan partitioned(KeyedScan keyed, AlignedRanges ranges, long group) {
    ScanRewrite scan = keyed.scan().rewrite();
    List<Expression> transforms = new ArrayList<>();
    for (int index : scan.keyPrefix().subList(0, ranges.columns())) {
      Attribute key = keyed.relation().output().apply(index);
      KeyRangeFunction function =
          transforms.isEmpty()
              ? KeyRangeFunction.of(key.dataType(), ranges, group)
              : KeyRangeFunction.undivided(key.dataType());
      transforms.add(
          SparkInternals.create(TransformExpression.class, function, Trees.seq(List.of(key))));
    }
    scan.align(ranges);
    return Trees.copy(
        ScanRelations.withScan(keyed.relation(), scan.build()),
        Map.of("keyGroupedPartitioning", old -> Option.apply(Trees.seq(transforms))));
  }

  /** Returns the scans of both sides of a join that Spark would shuffle, if all can be aligned. */
  private List<KeyedScan> ofShuffledJoin(Join join) {
    var keys = ExtractEquiJoinKeys.unapply(join);
    if (keys.isEmpty()
        || !join.hint().equals(JoinHint.NONE())
        || Broadcasts.left(join)
        || Broadcasts.right(join)) {
      return List.of();
    }
    // With this setting, Spark treats tasks that are partitioned by (k, n) as partitioned by n
    // alone, and computes a window over n separately in each task.
    if (keys.get()._2().size() > 1 && SparkInternals.allowsKeySubsets(conf())) {
      return List.of();
    }
    List<KeyedScan> left = scans(Trees.list(keys.get()._2()), join.left());
    return left.isEmpty() ? left : both(left, scans(Trees.list(keys.get()._3()), join.right()));
  }

  /** Combines the scans of two sides if the join pairs their key columns in the same order. */
  private static List<KeyedScan> both(List<KeyedScan> left, List<KeyedScan> right) {
    return right.isEmpty() || !left.get(0).order().equals(right.get(0).order())
        ? List.of()
        : Stream.concat(left.stream(), right.stream()).toList();
  }

  /**
   * Returns the scans that must be aligned for a plan's output to be partitioned by the keys, or an
   * empty list if that is impossible. The first scan is the one that the keys come from.
   */
  private List<KeyedScan> scans(List<Expression> keys, LogicalPlan plan) {
    List<Integer> indexes =
        keys.stream().map(key -> Trees.indexOf(key, Trees.list(plan.output()))).toList();
    if (indexes.contains(-1)) {
      return List.of();
    }
    if (plan instanceof Filter filter) {
      return scans(keys, filter.child());
    }
    if (plan instanceof Project project) {
      return scans(unaliased(indexes, Trees.list(project.projectList())), project.child());
    }
    if (plan instanceof Aggregate aggregate) {
      return scans(
          unaliased(indexes, Trees.list(aggregate.aggregateExpressions())), aggregate.child());
    }
    if (plan instanceof Join join) {
      return throughJoin(keys, join);
    }
    Optional<TikvScan> scan = ScanRelations.scanOf(plan).filter(TikvScan::acceptsAlignment);
    List<Integer> order =
        scan.stream()
            .flatMap(found -> found.rewrite().keyPrefix().stream())
            .limit(keys.size())
            .map(indexes::indexOf)
            .toList();
    return order.size() < keys.size() || order.contains(-1)
        ? List.of()
        : List.of(new KeyedScan(plan, scan.get(), order));
  }

  private List<KeyedScan> throughJoin(List<Expression> keys, Join join) {
    boolean isLeft = keys.get(0).references().subsetOf(join.left().outputSet());
    boolean preserved =
        join.joinType() instanceof InnerLike
            || (!(join.joinType() instanceof FullOuter$)
                && isLeft != (join.joinType() instanceof RightOuter$));
    var equal = ExtractEquiJoinKeys.unapply(join);
    List<KeyedScan> own = preserved ? scans(keys, isLeft ? join.left() : join.right()) : List.of();
    // Adaptive execution in Spark 4.1 fails on a broadcast below a storage-partitioned join.
    if (own.isEmpty() || Broadcasts.left(join) || Broadcasts.right(join)) {
      return List.of();
    }
    if (equal.isEmpty() || !join.hint().equals(JoinHint.NONE())) {
      return List.of();
    }
    // The join keeps the partitioning only if it is on the same keys and its other side is aligned.
    List<Expression> near = Trees.list(isLeft ? equal.get()._2() : equal.get()._3());
    List<Expression> far = Trees.list(isLeft ? equal.get()._3() : equal.get()._2());
    List<Integer> pairs = keys.stream().map(key -> Trees.indexOf(key, near)).toList();
    return near.size() != keys.size() || pairs.contains(-1)
        ? List.of()
        : both(
            own, scans(pairs.stream().map(far::get).toList(), isLeft ? join.right() : join.left()));
  }

  private static List<Expression> unaliased(List<Integer> indexes, List<?> columns) {
    return indexes.stream()
        .map(columns::get)
        .map(column -> column instanceof Alias alias ? alias.child() : (Expression) column)
        .toList();
  }
}
