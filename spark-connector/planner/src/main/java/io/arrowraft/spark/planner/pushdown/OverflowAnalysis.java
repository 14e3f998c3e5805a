package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.LibraryCallee;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;

/**
 * Determines from types and literals whether a call can overflow or divide by zero. A call that
 * cannot has the same result with ANSI mode on and off, and may be evaluated for rows that Spark
 * would have skipped.
 *
 * <p>For example, given {@code n INT}, {@code n + 1} can overflow, but {@code CAST(n AS BIGINT) +
 * 1} and {@code n % 7 + 1} cannot.
 */
final class OverflowAnalysis {
  private final DecimalTypes decimalTypes;

  OverflowAnalysis(DecimalTypes decimalTypes) {
    this.decimalTypes = decimalTypes;
  }

  /**
   * Returns whether the call itself may overflow or divide by zero, ignoring failures in its
   * arguments.
   */
  boolean mayOccurIn(Expression.Call call) {
    if (!call.isOperator()) {
      return mayOccurInFunction(call);
    }
    return switch (call.operator()) {
      case ADD, SUBTRACT, MULTIPLY -> exceedsInteger(call) || exceedsDecimal(call);
      case DIVIDE, REMAINDER -> mayBeZero(call.arguments().get(1)) || exceedsDecimal(call);
      case NEGATE -> exceedsInteger(call);
      case CAST -> castMayOverflow(call.arguments().get(0), call.type());
      default -> call.canFail(/* ansi= */ true);
    };
  }

  private static boolean mayOccurInFunction(Expression.Call call) {
    List<Expression> arguments = call.arguments();
    return switch (((LibraryCallee) call.function()).name()) {
      case "abs" -> exceedsInteger(call);
      case "div" ->
          mayBeZero(arguments.get(1)) || arguments.get(1).equals(Expression.Literal.of(-1L));
      // The binder leaves room for every quotient, unless that exceeds the largest precision.
      case "mysql.divide" ->
          mayBeZero(arguments.get(1))
              || ((DataType.Decimal) call.type()).precision() == DataType.DECIMAL_PRECISION_MAX;
      case Casts.NUMERIC_CAST ->
          arguments.get(0).type().isFloating()
              && call.type().isNumeric()
              && !call.type().isFloating();
      // Only an invalid path fails, and the planner has parsed it.
      case "spark.get_json_object" -> false;
      default -> call.canFail(/* ansi= */ true) && !TimeMagnitudes.isSafeAddition(call);
    };
  }

  private static boolean exceedsInteger(Expression.Call call) {
    return call.type().isInteger() && unwrapped(call).compareTo(bound(call.type())) >= 0;
  }

  private boolean exceedsDecimal(Expression.Call call) {
    return call.arguments().get(0).type() instanceof DataType.Decimal left
        && call.arguments().get(1).type() instanceof DataType.Decimal right
        && decimalTypes.resultOf(call.operator(), left, right).canOverflow();
  }

  private static boolean mayBeZero(Expression divisor) {
    return !(divisor instanceof Expression.Literal literal)
        || literal.value().filter(value -> ((Number) value).doubleValue() == 0).isPresent();
  }

  private static boolean castMayOverflow(Expression value, DataType to) {
    if (to.isFloating()) {
      return false;
    }
    if (value.type() instanceof DataType.Decimal from && to instanceof DataType.Decimal target) {
      int carry = target.scale() < from.scale() ? 1 : 0;
      return from.precision() - from.scale() + carry > target.precision() - target.scale();
    }
    return magnitude(value).compareTo(bound(to)) >= 0;
  }

  /** Returns an upper bound on the absolute value of an integer, decimal or interval expression. */
  static BigInteger magnitude(Expression expression) {
    if (expression instanceof Expression.Literal literal) {
      Object value = literal.value().orElse(0L);
      return value instanceof BigDecimal decimal
          ? decimal.abs().toBigInteger().add(BigInteger.ONE)
          : BigInteger.valueOf((Long) value).abs();
    }
    DataType type = expression.type();
    if (expression instanceof Expression.Call call) {
      return type instanceof DataType.Decimal ? bound(type) : unwrapped(call).min(bound(type));
    }
    return bound(type);
  }

  /** Returns the magnitude that a call's result would have if its type were unbounded. */
  private static BigInteger unwrapped(Expression.Call call) {
    if (!call.isOperator()) {
      return call.calls("abs")
          ? argument(call, 0)
          : TimeMagnitudes.ofInteger(call).orElseGet(() -> bound(call.type()));
    }
    return switch (call.operator()) {
      case ADD, SUBTRACT -> argument(call, 0).add(argument(call, 1));
      case MULTIPLY -> argument(call, 0).multiply(argument(call, 1));
      case REMAINDER -> argument(call, 1);
      case NEGATE, CAST -> argument(call, 0);
      case CASE_WHEN -> largestBranch(call);
      default -> bound(call.type());
    };
  }

  private static BigInteger largestBranch(Expression.Call choice) {
    return choice.arguments().stream()
        .filter(argument -> argument.type().equals(choice.type()))
        .map(OverflowAnalysis::magnitude)
        .reduce(BigInteger.ZERO, BigInteger::max);
  }

  private static BigInteger argument(Expression.Call call, int position) {
    return magnitude(call.arguments().get(position));
  }

  /** Returns the smallest integer greater than all values of a type. */
  private static BigInteger bound(DataType type) {
    return type instanceof DataType.Decimal decimal
        ? BigInteger.TEN.pow(decimal.precision() - decimal.scale())
        : BigInteger.ONE.shiftLeft(Byte.SIZE * SparkTypes.toSpark(type).defaultSize() - 1);
  }
}
