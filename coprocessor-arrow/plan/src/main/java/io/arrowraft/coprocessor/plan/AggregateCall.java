package io.arrowraft.coprocessor.plan;

import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One aggregate of a {@link PlanStep.PartialAggregation}.
 *
 * @param argument the aggregated expression; empty only for COUNT(*)
 * @param ordering the expression by which MIN_BY and MAX_BY choose a row; otherwise empty
 * @param type the type of each partial result: BIGINT for counts and integer sums; for a decimal
 *     sum, a decimal with the argument's scale and at least its precision; for MIN and MAX, the
 *     argument's type
 */
public record AggregateCall(
    AggregateFunction function,
    Optional<Expression> argument,
    Optional<Expression> ordering,
    DataType type) {
  public AggregateCall {
    Objects.requireNonNull(function, "function");
    Objects.requireNonNull(argument, "argument");
    Objects.requireNonNull(ordering, "ordering");
    Objects.requireNonNull(type, "type");
  }

  /** Creates a call without an ordering. */
  public AggregateCall(AggregateFunction function, Optional<Expression> argument, DataType type) {
    this(function, argument, Optional.empty(), type);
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

  /** Returns the expressions that are evaluated for each row: the argument, then the ordering. */
  public List<Expression> inputs() {
    return Stream.concat(argument.stream(), ordering.stream()).toList();
  }

  /** Returns a copy with each of its {@link #inputs} replaced. */
  public AggregateCall mapInputs(UnaryOperator<Expression> replacement) {
    return new AggregateCall(function, argument.map(replacement), ordering.map(replacement), type);
  }
}
