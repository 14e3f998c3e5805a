package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import scala.Option;

/**
 * Splits an aggregation into partial aggregates, which the stores compute, and their merge. {@link
 * SplitFunctions} splits the functions. For {@code f(DISTINCT x)}, the stores also group by {@code
 * x}. For {@link GroupingSets}, they compute the finest groups.
 *
 * <p>A group is never assumed to be within one region, because regions can split while a query
 * runs. Values that include the primary key are already distinct, so DISTINCT is ignored for them.
 */
final class SplitAggregate {
  private final List<Expression> groupBy;
  private final StoreAggregateBuilder parts;

  private final SplitFunctions functions;
  private final Optional<ExpandedPartials> expansion;

  /** The merge, whose child is still the original one. */
  private final LogicalPlan merge;

  /**
   * Adds the partial aggregates to a builder for the rows of {@link GroupingSets#inputOf}.
   *
   * @throws NotPushableException if the stores cannot compute them
   */
  SplitAggregate(Aggregate aggregate, StoreAggregateBuilder parts) {
    this.groupBy = Trees.list(aggregate.groupingExpressions());
    this.parts = parts;
    this.functions = new SplitFunctions(parts);
    this.expansion = GroupingSets.of(aggregate).map(ExpandedPartials::new);
    List<Expression> keys = groupBy.stream().map(this::key).toList();
    List<NamedExpression> results =
        Trees.list(aggregate.aggregateExpressions()).stream().map(this::result).toList();
    // Without a grouping key, a region returns a partial result even if it has no rows.
    NotPushableException.unless(
        groupBy.isEmpty() || !parts.step().groupBy().isEmpty(), "all grouping keys are constant");
    this.merge = Trees.aggregate(keys, results, aggregate.child());
  }

  /**
   * Returns an equivalent plan whose scan computes the partial aggregates.
   *
   * @throws NotPushableException if Spark must aggregate the rows
   */
  static Aggregate of(Aggregate aggregate, ScanInput input) {
    StoreAggregateBuilder parts = StoreAggregateBuilder.of(input);
    SplitAggregate split = new SplitAggregate(aggregate, parts);
    return split.merge(parts.relation(input));
  }

  /** Returns the aggregation that merges rows with the builder's output columns. */
  Aggregate merge(LogicalPlan partialResults) {
    LogicalPlan input = expansion.map(copies -> copies.over(partialResults)).orElse(partialResults);
    return (Aggregate) merge.withNewChildren(Trees.seq(List.of(input)));
  }

  private Expression key(Expression value) {
    return expansion.map(copies -> copies.key(value, parts::key)).orElseGet(() -> parts.key(value));
  }

  private Expression ofAll(AggregateExpression call) {
    return expansion
        .map(copies -> copies.merge(call, functions::split))
        .orElseGet(() -> functions.split(call));
  }

  private NamedExpression result(NamedExpression result) {
    if (result instanceof Alias alias) {
      return (NamedExpression) withArguments(alias, List.of(merged(alias.child())));
    }
    return new Alias(
        merged((Expression) result),
        result.name(),
        result.exprId(),
        result.qualifier(),
        Option.apply(result.metadata()),
        Trees.seq(List.of()));
  }

  private Expression merged(Expression node) {
    if (node instanceof AggregateExpression call) {
      return call.isDistinct() && !isUnique(call) ? ofDistinct(call) : ofAll(call);
    }
    if (Trees.indexOf(node, groupBy) >= 0) {
      return key(node);
    }
    NotPushableException.unless(
        !(node instanceof Attribute), "it uses a column that is not a grouping key");
    return withArguments(node, Trees.list(node.children()).stream().map(this::merged).toList());
  }

  private boolean isUnique(AggregateExpression call) {
    List<Expression> values = new ArrayList<>(groupBy);
    values.addAll(Trees.list(call.aggregateFunction().children()));
    return expansion.isEmpty() && parts.includePrimaryKey(values);
  }

  private Expression ofDistinct(AggregateExpression call) {
    NotPushableException.unless(
        call.filter().isEmpty(), "a DISTINCT aggregate has a FILTER clause");
    Expression function = call.aggregateFunction();
    // Without a grouping key, a region returns a partial result even if it has no rows.
    NotPushableException.unless(
        !groupBy.isEmpty() || function.children().exists(value -> !value.foldable()),
        "a DISTINCT aggregate has only constants");
    List<Expression> keys =
        Trees.list(function.children()).stream()
            .map(value -> value.foldable() ? value : key(value))
            .toList();
    return withArguments(call, List.of(withArguments(function, keys)));
  }

  private static Expression withArguments(Expression node, List<Expression> arguments) {
    return node.withNewChildren(Trees.seq(arguments));
  }
}
