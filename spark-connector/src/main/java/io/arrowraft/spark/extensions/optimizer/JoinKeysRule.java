package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.extensions.catalyst.DynamicPruningFilters;
import io.arrowraft.spark.read.ScanRelations;
import io.arrowraft.spark.read.TikvScan;
import io.arrowraft.spark.shared.catalyst.Trees;
import io.arrowraft.spark.version.SparkInternals;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.DynamicPruningSubquery;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationRef;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Subquery;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.internal.SQLConf;

/**
 * Pushes join keys down to the stores as runtime filters. By itself, Spark does this only for a
 * broadcast side that has a filter that was not pushed down.
 *
 * <p>Keys that come from a connector table are passed from scan to scan ({@link KeyTransfer}),
 * regardless of the join strategy. Keys from other sources, such as files or local data, are taken
 * from the join's broadcast, if there is one, through Spark's dynamic pruning. If a small side
 * cannot be broadcast, like the source of a {@code MERGE} that inserts rows, it runs a second time,
 * provided that it is repeatable.
 */
public final class JoinKeysRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    List<Join> joins = Trees.nodes(plan, Join.class);
    if (joins.isEmpty() || (plan instanceof Subquery subquery && subquery.correlated())) {
      return plan;
    }
    Rewrite rewrite = new Rewrite(plan, conf());
    joins.forEach(join -> EquiJoin.of(join).forEach(rewrite::consider));
    rewrite.transfer.choose();
    return rewrite.apply(plan);
  }

  private static final class Rewrite {
    private final SQLConf settings;
    private final KeyTransfer transfer = new KeyTransfer();
    private final IdentityHashMap<TikvScan, Integer> uses = new IdentityHashMap<>();
    private final IdentityHashMap<TikvScan, List<Expression>> prunings = new IdentityHashMap<>();
    private final Set<ExprId> pruned = new HashSet<>();

    Rewrite(LogicalPlan plan, SQLConf settings) {
      this.settings = settings;
      for (LogicalPlan leaf : Trees.list(plan.collectLeaves())) {
        ScanRelations.scanOf(leaf).ifPresent(scan -> uses.merge(scan, 1, Integer::sum));
      }
      for (Filter filter : Trees.nodes(plan, Filter.class)) {
        for (var pruning : Trees.nodes(filter.condition(), DynamicPruningSubquery.class)) {
          Trees.nodes(pruning.pruningKey(), Attribute.class)
              .forEach(key -> pruned.add(key.exprId()));
        }
      }
    }

    void consider(EquiJoin join) {
      for (int key = 0; key < join.probeKeys().size(); key++) {
        List<KeyLineage.Origin> sources = KeyLineage.of(join.buildKeys().get(key), join.build());
        for (KeyLineage.Origin target : KeyLineage.of(join.probeKeys().get(key), join.probe())) {
          if (uses.get(target.scan()) > 1) {
            continue; // another use of the scan may need all rows
          }
          sources.forEach(source -> transfer.allow(source, target));
          if (sources.isEmpty()
              && mayPrune(join, key, target)
              && pruned.add(target.attribute().exprId())) {
            prunings
                .computeIfAbsent(target.scan(), scan -> new ArrayList<>())
                .add(pruning(join, key, target));
          }
        }
      }
    }

    private boolean mayPrune(EquiJoin join, int key, KeyLineage.Origin target) {
      LogicalPlan build = join.build();
      return settings.dynamicPartitionPruningEnabled()
          && target.scan().joinSide().acceptsBroadcastKeys()
          && target.scan().joinSide().isWorthFiltering()
          && target.attribute().dataType().equals(join.buildKeys().get(key).dataType())
          && !build.isStreaming()
          && !DynamicPruningFilters.existIn(build)
          && build.deterministic()
          && Trees.nodes(build, CTERelationRef.class).isEmpty()
          && build.stats().sizeInBytes().doubleValue() <= settings.autoBroadcastJoinThreshold();
    }

    private static Expression pruning(EquiJoin join, int key, KeyLineage.Origin target) {
      boolean onlyInBroadcast = !MergePlans.isRepeatable(join.build());
      return SparkInternals.create(
          DynamicPruningSubquery.class,
          target.attribute(),
          join.build(),
          Trees.seq(join.buildKeys()),
          Trees.seq(List.<Object>of(key)),
          onlyInBroadcast,
          NamedExpression.newExprId());
    }

    LogicalPlan apply(LogicalPlan plan) {
      return withJoinFilters(plan.transformUp(Trees.everywhere(this::withPrunings)));
    }

    private LogicalPlan withPrunings(LogicalPlan node) {
      return Trees.filter(ScanRelations.scanOf(node).map(prunings::get).orElse(List.of()), node);
    }

    /**
     * Adds the chosen join filters to the plan's scans. Also rewrites the copy of the build side in
     * each dynamic pruning subquery, because Spark reuses the broadcast only if the copy equals the
     * original.
     */
    private LogicalPlan withJoinFilters(LogicalPlan plan) {
      UnaryOperator<Expression> inPrunings =
          part ->
              part instanceof DynamicPruningSubquery pruning
                  ? pruning.withNewPlan(withJoinFilters(pruning.plan()))
                  : part;
      return plan.transformUp(
          Trees.everywhere(
              node ->
                  ScanRelations.scanOf(node)
                      .map(scan -> ScanRelations.withScan(node, transfer.filtered(scan)))
                      .orElseGet(() -> node.transformExpressionsUp(Trees.everywhere(inPrunings)))));
    }
  }
}
