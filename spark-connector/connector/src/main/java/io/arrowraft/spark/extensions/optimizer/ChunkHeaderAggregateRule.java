package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateFunction;
import org.apache.spark.sql.catalyst.expressions.aggregate.Max;
import org.apache.spark.sql.catalyst.expressions.aggregate.Min;
import org.apache.spark.sql.catalyst.expressions.aggregate.Sum;
import org.apache.spark.sql.catalyst.optimizer.ConvertToLocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Subquery;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.util.TypeUtils;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;
import scala.collection.immutable.Seq;

/**
 * Computes {@code count}, {@code min} and {@code max} of a whole table from chunk headers, without
 * running a job. The driver fetches each region's partial result, performs the final aggregation
 * and replaces the subtree with a local relation.
 */
public final class ChunkHeaderAggregateRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (plan instanceof Subquery) {
      return plan; // a subquery may not yet share the outer query's timestamp
    }
    LogicalPlan rewritten =
        plan.transformUpWithSubqueries(
            Trees.everywhere(
                node ->
                    node instanceof Aggregate last && isMerge(last)
                        ? partialResults(last.child())
                            .map(partialResults -> merged(last, partialResults))
                            .orElse(node)
                        : node));
    return rewritten.fastEquals(plan) ? plan : ConvertToLocalRelation.apply(rewritten);
  }

  private static boolean isMerge(Aggregate aggregate) {
    return aggregate.groupingExpressions().isEmpty()
        && Trees.list(aggregate.expressions()).stream()
            .flatMap(result -> Trees.nodes(result, AggregateExpression.class).stream())
            .allMatch(call -> merge(call).isPresent());
  }

  /**
   * Returns the function that merges two partial results, if supported. Counts are merged as sums.
   */
  private static Optional<BinaryOperator<Object>> merge(AggregateExpression call) {
    AggregateFunction function = call.aggregateFunction();
    if (call.isDistinct()
        || call.filter().isDefined()
        || !Trees.list(function.children()).stream().allMatch(Attribute.class::isInstance)) {
      return Optional.empty();
    }
    if (function instanceof Min || function instanceof Max) {
      Comparator<Object> order =
          (a, b) -> TypeUtils.getInterpretedOrdering(call.dataType()).compare(a, b);
      return Optional.of(
          function instanceof Min ? BinaryOperator.minBy(order) : BinaryOperator.maxBy(order));
    }
    return function instanceof Sum sum && sum.child().dataType().equals(DataTypes.LongType)
        ? Optional.of((a, b) -> (Long) a + (Long) b)
        : Optional.empty();
  }

  /**
   * Returns a scan's partial results from chunk headers, under the column names that Spark
   * assigned.
   */
  private static Optional<LocalRelation> partialResults(LogicalPlan plan) {
    if (plan instanceof Project names) {
      return partialResults(names.child())
          .map(rows -> ConvertToLocalRelation.apply(new Project(names.projectList(), rows)))
          .filter(LocalRelation.class::isInstance)
          .map(LocalRelation.class::cast);
    }
    return ScanRelations.scanOf(plan)
        .flatMap(TikvScan::rowsFromHeaders)
        .map(rows -> local(plan.output(), rows));
  }

  private static LogicalPlan merged(Aggregate aggregate, LocalRelation partialResults) {
    UnaryOperator<Expression> known =
        part -> part instanceof AggregateExpression call ? value(call, partialResults) : part;
    List<NamedExpression> results =
        Trees.list(aggregate.expressions()).stream()
            .map(result -> (NamedExpression) result.transformDown(Trees.everywhere(known)))
            .toList();
    return new Project(
        Trees.seq(results), local(Trees.seq(List.of()), List.of(InternalRow.empty())));
  }

  private static Expression value(AggregateExpression call, LocalRelation partialResults) {
    int column =
        Trees.indexOf(
            call.aggregateFunction().children().head(), Trees.list(partialResults.output()));
    Object value =
        Trees.list(partialResults.data()).stream()
            .filter(row -> !row.isNullAt(column))
            .map(row -> row.get(column, call.dataType()))
            .reduce(merge(call).orElseThrow())
            .orElse(null);
    return new Literal(value, call.dataType());
  }

  private static LocalRelation local(Seq<Attribute> columns, List<InternalRow> rows) {
    return new LocalRelation(columns, Trees.seq(rows), false, Option.empty());
  }
}
