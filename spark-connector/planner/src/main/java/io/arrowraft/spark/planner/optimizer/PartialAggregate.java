package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;

/** The two halves of an aggregation over an input other than a scan. See {@code SplitAggregate}. */
public final class PartialAggregate {
  private final StoreAggregateBuilder parts;
  private final SplitAggregate split;
  private final PlanStep.PartialAggregation step;

  /**
   * Splits an aggregation.
   *
   * @param input translates expressions over {@link GroupingSets#inputOf}
   * @throws NotPushableException if the engine cannot compute partial results for it
   */
  public PartialAggregate(Aggregate aggregate, CatalystExpressions input) {
    parts = new StoreAggregateBuilder(input, /* primaryKey= */ List.of(), /* isScan= */ false);
    split = new SplitAggregate(aggregate, parts);
    step = parts.step();
  }

  public PlanStep.PartialAggregation step() {
    return step;
  }

  public List<Attribute> output() {
    return parts.output();
  }

  /** Returns the Catalyst expressions of the step's grouping keys. */
  public List<Expression> keys() {
    return step.groupBy().stream().map(key -> parts.sourceOf(key).orElseThrow()).toList();
  }

  /**
   * Returns the aggregation that merges partial results, which have the columns {@link #output}.
   */
  public Aggregate merge(LogicalPlan partialResults) {
    return split.merge(partialResults);
  }

  /**
   * Returns a plan in which each input row is a partial result of its own.
   *
   * @throws NotPushableException if Spark has no expression for a partial result
   */
  public LogicalPlan rowByRow(LogicalPlan input) {
    List<Expression> values = new ArrayList<>(keys());
    step.aggregates().forEach(call -> values.add(ofOneRow(call)));
    List<NamedExpression> columns = new ArrayList<>();
    for (Attribute column : output()) {
      Expression value = values.get(columns.size());
      columns.add(
          Trees.alias(
              value.dataType().equals(column.dataType())
                  ? value
                  : new Cast(value, column.dataType(), Option.empty()),
              column));
    }
    return new Project(Trees.seq(columns), input);
  }

  private Expression ofOneRow(AggregateCall call) {
    return switch (call.function()) {
      case COUNT_ALL -> new Literal(1L, DataTypes.LongType);
      case COUNT ->
          new If(
              new IsNull(argumentOf(call)),
              new Literal(0L, DataTypes.LongType),
              new Literal(1L, DataTypes.LongType));
      case SUM, MIN, MAX, MIN_BY, MAX_BY, FIRST, BIT_AND, BIT_OR, BIT_XOR -> argumentOf(call);
      case MOMENTS, SQUARED_DEVIATIONS, HLL_SKETCH ->
          throw new NotPushableException(
              "only stores compute partial results of " + call.function());
    };
  }

  private Expression argumentOf(AggregateCall call) {
    return call.argument().flatMap(parts::sourceOf).orElseThrow();
  }
}
