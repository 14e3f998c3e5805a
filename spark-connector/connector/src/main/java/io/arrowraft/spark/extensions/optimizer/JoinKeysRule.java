package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.EquiJoin;
import io.arrowraft.spark.planner.optimizer.KeyLineage;
import io.arrowraft.spark.planner.optimizer.MergePlans;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import io.arrowraft.spark.planner.version.SparkInternals;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.DynamicPruningSubquery;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationRef;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Subquery;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.trees.TreePattern;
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
 *
 * <p>A join does not filter the scans of a {@link SharedSubplans shared subplan} below it, unless
 * that reduces the subplan to a few key lookups.
 */
public final class JoinKeysRule extends Rule<LogicalPlan> {
  /** Looking up one key for this many rows of a table costs little compared with scanning it. */
  private static final int ROWS_PER_LOOKUP = 1_000;

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    // Subqueries are filtered with the whole query, when their copies elsewhere are known.
    return plan instanceof Subquery || !plan.containsPattern(TreePattern.JOIN())
        ? plan
        : filtered(plan, new SharedSubplans(plan), conf());
  }

  private static LogicalPlan filtered(LogicalPlan plan, SharedSubplans shared, SQLConf settings) {
    Rewrite rewrite = new Rewrite(plan, shared, settings);
    Trees.nodes(plan, Join.class).forEach(join -> EquiJoin.of(join).forEach(rewrite::consider));
    rewrite.transfer.choose();
    return rewrite.apply(plan);
  }

  private static final class Rewrite {
    private final SharedSubplans shared;
    private final SQLConf settings;
    private final KeyTransfer transfer = new KeyTransfer();
    private final IdentityHashMap<TikvScan, Integer> uses = new IdentityHashMap<>();
    private final IdentityHashMap<TikvScan, List<Expression>> prunings = new IdentityHashMap<>();
    private final Set<ExprId> pruned = new HashSet<>();
    private final Set<ExprId> unwantedPrunings = new HashSet<>();

    Rewrite(LogicalPlan plan, SharedSubplans shared, SQLConf settings) {
      this.shared = shared;
      this.settings = settings;
      ScanRelations.scansOf(plan).forEach(scan -> uses.merge(scan, 1, Integer::sum));
      for (Filter filter : Trees.nodes(plan, Filter.class)) {
        for (var pruning : Trees.nodes(filter.condition(), DynamicPruningSubquery.class)) {
          Trees.nodes(pruning.pruningKey(), Attribute.class)
              .forEach(key -> pruned.add(key.exprId()));
        }
      }
    }

    void consider(EquiJoin join) {
      findPruningsOfCopies(join);
      for (int key = 0; key < join.probeKeys().size(); key++) {
        List<KeyLineage.Origin> sources = KeyLineage.of(join.buildKeys().get(key), join.build());
        for (KeyLineage.Origin target : KeyLineage.of(join.probeKeys().get(key), join.probe())) {
          if (uses.get(target.scan()) > 1) {
            continue; // another use of the scan may need all rows
          }
          Optional<LogicalPlan> copy = shared.around(target.scan(), join.probe());
          for (KeyLineage.Origin source : sources) {
            boolean applied = copy.isEmpty() || outweighsReuse(source, target, copy.get());
            // In a copy with several scans, narrowed keys would reach the other scans.
            if (applied || copy.get().collectLeaves().size() == 1) {
              transfer.allow(source, target, applied);
            }
          }
          if (sources.isEmpty()
              && copy.isEmpty()
              && mayPrune(join, key, target)
              && pruned.add(target.attribute().exprId())) {
            prunings
                .computeIfAbsent(target.scan(), scan -> new ArrayList<>())
                .add(pruning(join, key, target));
          }
        }
      }
    }

    /** Finds the dynamic pruning filters that a join already has on a shared subplan. */
    private void findPruningsOfCopies(EquiJoin join) {
      for (Filter filter : Trees.nodes(join.probe(), Filter.class)) {
        for (var pruning : Trees.expressions(filter, DynamicPruningSubquery.class)) {
          if (Trees.list(pruning.buildKeys()).equals(join.buildKeys())
              && ScanRelations.scansOf(filter).stream()
                  .anyMatch(scan -> shared.around(scan, join.probe()).isPresent())) {
            unwantedPrunings.add(pruning.exprId());
          }
        }
      }
    }

    /** Returns whether the keys turn the largest scan of a shared subplan into few lookups. */
    private static boolean outweighsReuse(
        KeyLineage.Origin source, KeyLineage.Origin target, LogicalPlan copy) {
      long rows = target.scan().estimateRowsRead();
      return target.leadsKey()
          && source.scan().estimateRowsSent(Long.MAX_VALUE) <= rows / ROWS_PER_LOOKUP
          && ScanRelations.scansOf(copy).stream().allMatch(scan -> scan.estimateRowsRead() <= rows);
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
          && Broadcasts.isSmall(build);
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
      return Trees.filter(
          ScanRelations.scanOf(node).map(prunings::get).orElse(List.of()),
          DynamicPruningFilters.without(node, each -> unwantedPrunings.contains(each.exprId())));
    }

    /**
     * Adds the chosen join filters to the plan's scans. Also rewrites the copy of the build side in
     * each dynamic pruning subquery, because Spark reuses the broadcast only if the copy equals the
     * original.
     */
    private LogicalPlan withJoinFilters(LogicalPlan plan) {

      return plan.transformUp(
          Trees.everywhere(
              node ->
                  ScanRelations.scanOf(node)
                      .map(scan -> ScanRelations.withScan(node, transfer.filtered(scan)))
                      .orElseGet(
                          () -> node.transformExpressionsUp(Trees.everywhere(this::inSubquery)))));
    }

    private Expression inSubquery(Expression part) {
      if (part instanceof DynamicPruningSubquery pruning) {
        return pruning.withNewPlan(withJoinFilters(pruning.plan()));
      }
      return part instanceof SubqueryExpression subquery && !subquery.isCorrelated()
          ? subquery.withNewPlan(filtered(subquery.plan(), shared, settings))
          : part;
    }
  }
}
