package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.plans.logical.Expand;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import scala.collection.immutable.Seq;

/**
 * Copies partial results, instead of rows, for each of some {@link GroupingSets}. The partial
 * results are grouped by the keys of all sets together (Gray et al., "Data Cube", 1997).
 *
 * <pre>
 * Aggregate [a, b, id] [sum(x)]                Aggregate [a, b, id] [sum(part)]
 *   Expand (a, b, 0, x), ...        becomes      Expand (a, b, 0, part), ...
 *     Scan columns=[a, b, x]                       Scan aggregates=[SUM(x)] group by [a, b]
 * </pre>
 */
final class ExpandedPartials {
  private final GroupingSets sets;

  /** The columns that the merge reads, by their value in each set. */
  private final Map<List<Expression>, Attribute> columns = new LinkedHashMap<>();

  ExpandedPartials(GroupingSets sets) {
    this.sets = sets;
  }

  /**
   * Returns the column for a grouping key or a {@code DISTINCT} argument.
   *
   * @param partialKey adds a key to the partial aggregation, and returns its value there
   */
  Expression key(Expression key, UnaryOperator<Expression> partialKey) {
    return column(
        key,
        sets.valuesOf(key).stream()
            .map(value -> GroupingSets.isConstant(value) ? value : partialKey.apply(value))
            .toList());
  }

  /**
   * Returns the merge of a call. Its partial results are NULL in the sets in which it receives
   * nothing.
   *
   * @param split adds the partial aggregates of a call over the input, and returns their merge
   */
  Expression merge(AggregateExpression call, Function<AggregateExpression, Expression> split) {
    List<AggregateExpression> inSets =
        sets.valuesOf(call).stream().map(AggregateExpression.class::cast).toList();
    List<AggregateExpression> effective =
        inSets.stream().filter(each -> !GroupingSets.receivesNothing(each)).distinct().toList();
    NotPushableException.unless(effective.size() == 1, "an argument differs between grouping sets");
    Expression merged = split.apply(effective.get(0));
    Map<ExprId, Expression> copies = new HashMap<>();
    for (Attribute part : Trees.nodes(merged, Attribute.class)) {
      Expression absent = new Literal(null, part.dataType());
      copies.put(
          part.exprId(),
          column(
              part,
              inSets.stream().map(each -> effective.contains(each) ? part : absent).toList()));
    }
    return Trees.replaced(merged, copies);
  }

  private Attribute column(Expression original, List<Expression> values) {
    String name = original instanceof Attribute column ? column.name() : Trees.sql(original);
    return columns.computeIfAbsent(
        values,
        added ->
            Trees.attribute(
                name, original.dataType(), values.stream().anyMatch(Expression::nullable)));
  }

  /** Returns the input of the merge. */
  LogicalPlan over(LogicalPlan partialResults) {
    List<Seq<Expression>> copies =
        IntStream.range(0, sets.sets().size())
            .mapToObj(
                set -> Trees.seq(columns.keySet().stream().map(values -> values.get(set)).toList()))
            .toList();
    return new Expand(Trees.seq(copies), Trees.seq(List.copyOf(columns.values())), partialResults);
  }
}
