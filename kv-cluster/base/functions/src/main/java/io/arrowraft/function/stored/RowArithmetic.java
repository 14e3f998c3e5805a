package io.arrowraft.function.stored;

import static io.arrowraft.function.conversion.SparkNumbers.decimal;
import static io.arrowraft.function.conversion.SparkNumbers.floating;
import static io.arrowraft.function.conversion.SparkNumbers.integer;
import static io.arrowraft.function.conversion.SparkNumbers.outOfRange;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.table.DataType;
import io.arrowraft.table.RowOperator;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Spark's ANSI arithmetic on one {@code Long}, {@code Double} or {@code BigDecimal} at a time. */
final class RowArithmetic {
  /** Spark truncates intermediate decimals to this many digits, and then rounds them once. */
  private static final MathContext INTERMEDIATE =
      new MathContext(DataType.DECIMAL_PRECISION_MAX + 1, RoundingMode.DOWN);

  private RowArithmetic() {}

  static Object apply(RowOperator operator, Number left, Number right, DataType type) {
    if ((operator == RowOperator.DIVIDE || operator == RowOperator.REMAINDER)
        && right.doubleValue() == 0) {
      throw new EvaluationException(EvaluationError.DIVIDE_BY_ZERO);
    }
    if (type.isFloating()) {
      return floating(onDoubles(operator, left.doubleValue(), right.doubleValue()), type);
    }
    try {
      return type instanceof DataType.Decimal decimal
          ? decimal(onDecimals(operator, (BigDecimal) left, (BigDecimal) right), decimal)
          : integer(
              onLongs(operator, left.longValue(), right.longValue()),
              type,
              EvaluationError.ARITHMETIC_OVERFLOW);
    } catch (ArithmeticException overflow) {
      throw outOfRange(
          EvaluationError.ARITHMETIC_OVERFLOW, left + " " + operator.sql() + " " + right, type);
    }
  }

  private static long onLongs(RowOperator operator, long left, long right) {
    return switch (operator) {
      case ADD -> Math.addExact(left, right);
      case SUBTRACT -> Math.subtractExact(left, right);
      case MULTIPLY -> Math.multiplyExact(left, right);
      default -> left % right;
    };
  }

  private static double onDoubles(RowOperator operator, double left, double right) {
    return switch (operator) {
      case ADD -> left + right;
      case SUBTRACT -> left - right;
      case MULTIPLY -> left * right;
      case REMAINDER -> left % right;
      default -> left / right;
    };
  }

  private static BigDecimal onDecimals(RowOperator operator, BigDecimal left, BigDecimal right) {
    return switch (operator) {
      case ADD -> left.add(right);
      case SUBTRACT -> left.subtract(right);
      case MULTIPLY -> left.multiply(right, INTERMEDIATE);
      case REMAINDER -> left.remainder(right, INTERMEDIATE);
      default -> left.divide(right, INTERMEDIATE.getPrecision(), RoundingMode.DOWN);
    };
  }

  static Object negate(Number value, DataType type) {
    if (value instanceof BigDecimal decimal) {
      return decimal.negate();
    }
    return type.isFloating()
        ? Double.valueOf(-value.doubleValue())
        : apply(RowOperator.SUBTRACT, 0L, value, type);
  }
}
