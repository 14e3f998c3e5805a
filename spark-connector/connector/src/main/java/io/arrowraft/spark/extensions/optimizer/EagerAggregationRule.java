package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.KeyLineage;
import io.arrowraft.spark.planner.optimizer.ScanInput;
import io.arrowraft.spark.planner.optimizer.SplitAggregate;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.DynamicPruning;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.plans.FullOuter$;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.JoinType;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Subquery;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.trees.TreePattern;

/**
 * Pushes a partial aggregation through joins into the scan that supplies all its arguments (eager
 * aggregation: Yan and Larson, VLDB 1995). The scan groups by its columns that have any other use.
 *
 * <pre>
 * Aggregate [name, sum(price)]               Aggregate [name, sum(part)]
 *   Join shop = id                 becomes     Join shop = id
 *     Scan columns=[shop, price]                 Scan aggregates=[SUM(price)] group by [shop]
 *     Scan columns=[id, name]                    Scan columns=[id, name]
 * </pre>
 *
 * <p>The joins drop or repeat a partial result exactly as they would each of its rows, so the merge
 * of {@link SplitAggregate} needs no correction. DISTINCT aggregates stay as they are.
 */
public final class EagerAggregationRule extends Rule<LogicalPlan> {
  /** The factor by which the stores must reduce the rows to justify the work of grouping them. */
  private static final int REDUCTION_MIN = 4;

  /** Limits the size of an aggregate call, which each inlined projection may double. */
  private static final int NODES_MAX = 1_000;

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
                NotPushableException.attempt(() -> new Split(aggregate, scan).plan())
                    .filter(split -> shared.around(scan, aggregate.child()).isEmpty())
                    .stream())
        .findFirst()
        .orElse(aggregate);
  }

  /** One attempt to aggregate in a scan. Its methods throw {@link NotPushableException}. */
  private static final class Split {
    private final Aggregate aggregate;
    private final TikvScan scan;

    /** The joins above the scan. */
    private final List<Join> joins = new ArrayList<>();

    /** The columns with the partial results. */
    private final List<NamedExpression> parts = new ArrayList<>();

    /** The aggregate calls: over the current node on the way down, and then over the parts. */
    private final List<Expression> calls = new ArrayList<>();

    private boolean nullExtended;

    Split(Aggregate aggregate, TikvScan scan) {
      this.aggregate = aggregate;
      this.scan = scan;
    }

    LogicalPlan plan() {
      List<Expression> otherUses = new ArrayList<>(Trees.list(aggregate.groupingExpressions()));
      for (AggregateExpression call : Trees.expressions(aggregate, AggregateExpression.class)) {
        (call.isDistinct() ? otherUses : calls).add(call);
      }
      List<Expression> before = List.copyOf(calls);
      requireDeterministic(aggregate);
      LogicalPlan child = below(aggregate.child(), AttributeSet.apply(Trees.seq(otherUses)));
      return aggregate
          .withNewChildren(Trees.seq(List.of(child)))
          .transformExpressionsUp(
              Trees.everywhere(
                  part -> before.contains(part) ? calls.get(before.indexOf(part)) : part));
    }

    /** Returns a replacement for a node that outputs the needed columns and the parts. */
    private LogicalPlan below(LogicalPlan node, AttributeSet needed) {
      Optional<ScanInput> input = ScanInput.of(node).filter(found -> !found.filtered());
      if (input.isPresent()) {
        return aggregated(input.get(), needed);
      }
      requireDeterministic(node);
      if (node instanceof Project project) {
        calls.replaceAll(call -> Trees.inlined(call, project));
        NotPushableException.unless(
            calls.stream()
                .allMatch(call -> Trees.nodes(call, Expression.class).size() <= NODES_MAX),
            "the expression is too large");
        List<NamedExpression> kept = new ArrayList<>(Trees.list(project.projectList()));
        kept.removeIf(column -> !needed.contains(column));
        LogicalPlan child =
            below(
                project.child(),
                AttributeSet.apply(Trees.seq(kept.stream().map(Expression.class::cast).toList())));
        kept.addAll(parts);
        return new Project(Trees.seq(kept), child);
      }
      List<LogicalPlan> children = new ArrayList<>(Trees.list(node.children()));
      int side = ScanRelations.contains(children.get(0), scan) ? 0 : 1;
      if (node instanceof Join join) {
        enter(join, side == 0);
      } else {
        NotPushableException.unless(
            node instanceof Filter filter
                && !filter.condition().exists(DynamicPruning.class::isInstance),
            "an operator needs the single rows");
      }
      children.set(side, below(children.get(side), needed.$plus$plus(node.references())));
      return node.withNewChildren(Trees.seq(children));
    }

    private void enter(Join join, boolean left) {
      JoinType type = join.joinType();
      boolean outer =
          type instanceof LeftOuter$ || type instanceof RightOuter$ || type instanceof FullOuter$;
      NotPushableException.unless(
          left || outer || type instanceof InnerLike, "the join does not output the rows");
      nullExtended |= outer && !(left ? type instanceof LeftOuter$ : type instanceof RightOuter$);
      LogicalPlan other = left ? join.right() : join.left();
      NotPushableException.unless(
          DynamicPruningFilters.readsOnlyTikvScans(other) || !Broadcasts.isSmall(other),
          "a scan that aggregates cannot be filtered by the keys of a broadcast");
      joins.add(join);
    }

    /** Assumes that a column which is joined with a primary key has at most that key's values. */
    private long valuesMax(Attribute column) {
      return joins.stream()
          .flatMap(join -> KeyLineage.joinedWith(column, join).stream())
          .filter(key -> key.leadsKey() && key.scan().schema().keyColumns().size() == 1)
          .mapToLong(key -> key.scan().estimateRowsRead())
          .min()
          .orElse(Long.MAX_VALUE);
    }

    private LogicalPlan aggregated(ScanInput input, AttributeSet needed) {
      List<Attribute> keys =
          Trees.list(input.plan().output()).stream().filter(needed::contains).toList();
      // Without a grouping key, a region returns a partial result even if it has no rows.
      NotPushableException.unless(!keys.isEmpty(), "the scan has no join key");
      List<NamedExpression> results = new ArrayList<>(keys);
      for (Expression call : calls) {
        NotPushableException.unless(
            call.references().subsetOf(input.plan().outputSet()), "it uses another table");
        // A null-extended row has no partial result, so it must not affect the aggregate.
        NotPushableException.unless(
            !nullExtended || call.children().head().children().exists(Split::propagatesNull),
            "it counts null-extended rows");
        results.add(Trees.alias(call, "result"));
      }
      LogicalPlan partial =
          Trees.copy(
              aggregate,
              Map.of(
                  "groupingExpressions", old -> Trees.seq(keys),
                  "aggregateExpressions", old -> Trees.seq(results),
                  "child", old -> input.plan()));
      Aggregate merge = (Aggregate) SplitAggregate.of((Aggregate) partial, input);
      TikvScan grouped = ScanRelations.scanOf(merge.child()).orElseThrow();
      grouped.rewrite().requireInfallibleAggregation();
      double values = keys.stream().mapToDouble(this::valuesMax).reduce(1, (a, b) -> a * b);
      NotPushableException.unless(
          grouped.estimateRowsSent((long) values)
              <= scan.estimateRowsSent(Long.MAX_VALUE) / REDUCTION_MIN,
          "it does not reduce the rows enough");

      List<NamedExpression> merged = Trees.list(merge.aggregateExpressions());
      for (int i = 0; i < calls.size(); i++) {
        calls.set(i, ((Expression) merged.get(keys.size() + i)).children().head());
      }
      Trees.list(merge.child().output()).stream()
          .skip(grouped.rewrite().groupingKeys())
          .forEach(parts::add);
      List<NamedExpression> columns = new ArrayList<>(merged.subList(0, keys.size()));
      columns.addAll(parts);
      return new Project(Trees.seq(columns), merge.child());
    }

    /** Returns whether a value is NULL if all columns are. */
    private static boolean propagatesNull(Expression value) {
      return value instanceof Attribute
          || (value.nullIntolerant() && value.children().exists(Split::propagatesNull));
    }

    private static void requireDeterministic(LogicalPlan node) {
      NotPushableException.unless(
          node.expressions().forall(Expression::deterministic), "it is not deterministic");
    }
  }
}
