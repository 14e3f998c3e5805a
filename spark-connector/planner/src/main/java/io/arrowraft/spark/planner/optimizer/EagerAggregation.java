package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.DynamicPruning;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.First;
import org.apache.spark.sql.catalyst.expressions.aggregate.Max;
import org.apache.spark.sql.catalyst.expressions.aggregate.MaxMinBy;
import org.apache.spark.sql.catalyst.expressions.aggregate.Min;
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
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;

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
 * of {@code SplitAggregate} needs no correction. Functions that ignore duplicates, such as {@code
 * count(DISTINCT x)} or {@code min(name)}, may also use other tables.
 */
public final class EagerAggregation {
  /** Limits the size of an aggregate call, which each inlined projection may double. */
  private static final int NODES_MAX = 1_000;

  private final Aggregate aggregate;
  private final TikvScan scan;
  private final int reductionMin;

  /** The joins above the scan. */
  private final List<Join> joins = new ArrayList<>();

  /** The columns with the partial results. */
  private final List<NamedExpression> parts = new ArrayList<>();

  /** The aggregate calls: over the current node on the way down, and then over the parts. */
  private final List<Expression> calls = new ArrayList<>();

  private boolean nullExtended;

  private EagerAggregation(Aggregate aggregate, TikvScan scan, int reductionMin) {
    this.aggregate = aggregate;
    this.scan = scan;
    this.reductionMin = reductionMin;
  }

  /**
   * Returns an equivalent aggregation in which one of its scans aggregates, or empty if that is
   * impossible.
   *
   * @param scan must accept further pushdown
   * @param reductionMin the factor by which the stores must reduce the rows of the scan
   */
  public static Optional<Aggregate> into(TikvScan scan, Aggregate aggregate, int reductionMin) {
    return NotPushableException.attempt(
        () -> (Aggregate) new EagerAggregation(aggregate, scan, reductionMin).plan());
  }

  private LogicalPlan plan() {
    List<Expression> otherUses = new ArrayList<>(Trees.list(aggregate.groupingExpressions()));
    for (AggregateExpression call : Trees.expressions(aggregate, AggregateExpression.class)) {
      (call.isDistinct() || choosesValueOfOtherTable(call) ? otherUses : calls).add(call);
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

  private boolean choosesValueOfOtherTable(AggregateExpression call) {
    Expression function = call.aggregateFunction();
    boolean ignoresDuplicates =
        function instanceof Min
            || function instanceof Max
            || function instanceof First
            || function instanceof MaxMinBy;
    return ignoresDuplicates
        && aggregate.exists(
            node ->
                !ScanRelations.contains(node, scan)
                    && call.references().subsetOf(node.outputSet()));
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
          calls.stream().allMatch(call -> Trees.nodes(call, Expression.class).size() <= NODES_MAX),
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
    NotPushableException.unless(
        keys.stream()
            .noneMatch(key -> key.dataType().existsRecursively(EagerAggregation::isFloating)),
        "grouping would turn -0.0 into 0.0");
    List<NamedExpression> results = new ArrayList<>(keys);
    for (Expression call : calls) {
      NotPushableException.unless(
          call.references().subsetOf(input.plan().outputSet()), "it uses another table");
      // A null-extended row has no partial result, so it must not affect the aggregate.
      NotPushableException.unless(
          !nullExtended || ignoresNullRows(call.children().head()), "it counts null-extended rows");
      results.add(Trees.alias(call, "result"));
    }
    LogicalPlan partial =
        Trees.copy(
            aggregate,
            Map.of(
                "groupingExpressions", old -> Trees.seq(keys),
                "aggregateExpressions", old -> Trees.seq(results),
                "child", old -> input.plan()));
    Aggregate merge = SplitAggregate.of((Aggregate) partial, input);
    TikvScan grouped = ScanRelations.scanOf(merge.child()).orElseThrow();
    grouped.rewrite().requireInfallibleAggregation();
    double values = keys.stream().mapToDouble(this::valuesMax).reduce(1, (a, b) -> a * b);
    NotPushableException.unless(
        grouped.estimateRowsSent((long) values)
            <= scan.estimateRowsSent(Long.MAX_VALUE) / reductionMin,
        "it does not reduce the rows enough");

    List<NamedExpression> merged = Trees.list(merge.aggregateExpressions());
    for (int i = 0; i < calls.size(); i++) {
      calls.set(i, ((Expression) merged.get(keys.size() + i)).children().head());
    }
    AttributeSet merging = AttributeSet.apply(Trees.seq(calls));
    namedBySql(merge.child(), grouped).filter(merging::contains).forEach(parts::add);
    Map<ExprId, Expression> renamed = new HashMap<>();
    parts.forEach(part -> renamed.put(part.exprId(), part.toAttribute()));
    calls.replaceAll(call -> Trees.replaced(call, renamed));
    List<NamedExpression> columns = new ArrayList<>(merged.subList(0, keys.size()));
    columns.addAll(parts);
    return new Project(Trees.seq(columns), merge.child());
  }

  /** Returns the columns of an aggregating scan, with the names that EXPLAIN should show. */
  private static Stream<Attribute> namedBySql(LogicalPlan relation, TikvScan grouped) {
    List<String> names = grouped.aggregatedColumns();
    return IntStream.range(0, names.size())
        .mapToObj(i -> relation.output().apply(i).withName(names.get(i)));
  }

  private static boolean ignoresNullRows(Expression function) {
    return function instanceof MaxMinBy extreme
        ? propagatesNull(extreme.orderingExpr())
        : function.children().exists(EagerAggregation::propagatesNull);
  }

  /** Returns whether a value is NULL if all columns are. */
  private static boolean propagatesNull(Expression value) {
    return value instanceof Attribute
        || (value.nullIntolerant() && value.children().exists(EagerAggregation::propagatesNull));
  }

  private static void requireDeterministic(LogicalPlan node) {
    NotPushableException.unless(
        node.expressions().forall(Expression::deterministic), "it is not deterministic");
  }

  private static boolean isFloating(DataType type) {
    return type instanceof DoubleType || type instanceof FloatType;
  }
}
