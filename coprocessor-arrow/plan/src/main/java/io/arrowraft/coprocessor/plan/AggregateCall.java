package io.arrowraft.coprocessor.plan;

import io.arrowraft.table.DataType;
import java.util.Objects;
import java.util.Optional;

/**
 * One aggregate of a {@link PlanStep.PartialAggregation}.
 *
 * @param argument the aggregated expression; empty only for COUNT(*)
 * @param type the type of each partial result: BIGINT for counts and integer sums; for a decimal
 *     sum, a decimal with the argument's scale and at least its precision; for MIN and MAX, the
 *     argument's type
 */
public record AggregateCall(
    AggregateFunction function, Optional<Expression> argument, DataType type) {
  public AggregateCall {
    Objects.requireNonNull(function, "function");
    Objects.requireNonNull(argument, "argument");
    Objects.requireNonNull(type, "type");
  }

  public static AggregateCall countAll() {
    return new AggregateCall(AggregateFunction.COUNT_ALL, Optional.empty(), DataType.BIGINT);
  }

  public static AggregateCall count(Expression argument) {
    return new AggregateCall(AggregateFunction.COUNT, Optional.of(argument), DataType.BIGINT);
  }

  /**
   * Creates a SUM whose partial type is the argument's type, with integers widened to BIGINT and
   * FLOAT widened to DOUBLE.
   */
  public static AggregateCall sum(Expression argument) {
    DataType type = argument.type();
    if (type.isInteger()) {
      type = DataType.BIGINT;
    } else if (type.isFloating()) {
      type = DataType.DOUBLE;
    }
    return new AggregateCall(AggregateFunction.SUM, Optional.of(argument), type);
  }

  public static AggregateCall min(Expression argument) {
    return new AggregateCall(AggregateFunction.MIN, Optional.of(argument), argument.type());
  }

  public static AggregateCall max(Expression argument) {
    return new AggregateCall(AggregateFunction.MAX, Optional.of(argument), argument.type());
  }
}
