package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.scan.ScanRewrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BloomFilterMightContain;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.DynamicPruning;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.MakeDecimal;
import org.apache.spark.sql.catalyst.expressions.UnscaledValue;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.BitAggregate;
import org.apache.spark.sql.catalyst.expressions.aggregate.Max;
import org.apache.spark.sql.catalyst.expressions.aggregate.Min;
import org.apache.spark.sql.catalyst.expressions.aggregate.Sum;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.DataType;
import scala.Option;

/**
 * Pushes HAVING into a scan that aggregates by a prefix of the primary key. The stores apply it
 * only to complete groups, so Spark keeps its final aggregation and its filter.
 *
 * <p>A complete group is a single row of the scan, and merging a single row returns its value. The
 * condition {@code sum(part) > 300} on the merged result thus becomes {@code part > 300}.
 */
final class HavingPushDown {
  private HavingPushDown() {}

  /** Returns the aggregation with the supported conjuncts of the condition added to its scan. */
  static LogicalPlan apply(Expression condition, Aggregate aggregate) {
    Optional<ScanInput> found =
        ScanInput.ofAny(aggregate.child()).filter(input -> hasGroupsOf(aggregate, input));
    if (found.isEmpty()) {
      return aggregate;
    }
    ScanInput input = found.get();
    ScanRewrite scan = input.scan().rewrite();
    List<io.arrowraft.coprocessor.plan.Expression> pushed = new ArrayList<>();
    for (Expression conjunct : Trees.conjuncts(condition)) {
      if (conjunct instanceof DynamicPruning || conjunct instanceof BloomFilterMightContain) {
        continue; // added by Spark, so not reported in EXPLAIN
      }
      try {
        pushed.add(
            new CatalystExpressions(input, scan.calls())
                .translate(ofOneRow(Trees.inlined(conjunct, aggregate))));
      } catch (NotPushableException why) {
        scan.explain("HAVING " + Trees.sql(conjunct), why);
      }
    }
    try {
      pushed.stream()
          .reduce(
              (left, right) ->
                  io.arrowraft.coprocessor.plan.Expression.predicate(
                      ScalarFunction.AND, left, right))
          .ifPresent(scan::having);
    } catch (NotPushableException why) {
      scan.explain("HAVING", why);
    }
    return aggregate.withNewChildren(Trees.seq(List.of(input.over(scan.build()))));
  }

  /**
   * Returns whether the scan aggregates by a key prefix and Spark merges none of its groups with
   * each other, as it does for DISTINCT aggregates and collated keys.
   */
  private static boolean hasGroupsOf(Aggregate aggregate, ScanInput input) {
    ScanRewrite scan = input.scan().rewrite();
    if (input.filtered() || scan.returnsRows() || scan.keyPrefix().isEmpty()) {
      return false;
    }
    List<Expression> keys =
        Trees.list(aggregate.groupingExpressions()).stream()
            .map(key -> unaliased(key, input))
            .toList();
    return Trees.list(input.relation().output()).stream()
        .limit(scan.groupingKeys())
        .allMatch(
            key ->
                Trees.indexOf(key, keys) >= 0 && !CollationCalls.isCollatedString(key.dataType()));
  }

  private static Expression unaliased(Expression key, ScanInput input) {
    return key instanceof Attribute column && input.aliases().containsKey(column.exprId())
        ? unaliased(input.aliases().get(column.exprId()), input)
        : key;
  }

  /** Replaces each aggregate function with its result for a single row. */
  private static Expression ofOneRow(Expression node) {
    if (node instanceof MakeDecimal decimal
        && decimal.child() instanceof AggregateExpression call
        && merged(call) instanceof Sum sum
        && sum.child() instanceof UnscaledValue unscaled) {
      return widened(unscaled.child(), decimal.dataType());
    }
    if (node instanceof AggregateExpression call) {
      Expression function = merged(call);
      NotPushableException.unless(
          function instanceof Sum
              || function instanceof Min
              || function instanceof Max
              || function instanceof BitAggregate,
          "Spark computes the result of " + function.prettyName());
      return widened(function.children().head(), call.dataType());
    }
    return node.withNewChildren(
        Trees.seq(Trees.list(node.children()).stream().map(HavingPushDown::ofOneRow).toList()));
  }

  private static Expression merged(AggregateExpression call) {
    NotPushableException.unless(call.filter().isEmpty(), "Spark evaluates its FILTER clause");
    return call.aggregateFunction();
  }

  private static Expression widened(Expression value, DataType type) {
    return value.dataType().equals(type) ? value : new Cast(value, type, Option.empty());
  }
}
