package io.arrowraft.table.evaluation;

import io.arrowraft.table.DataType;
import io.arrowraft.table.RowOperator;
import io.arrowraft.table.variant.FloatingDigits;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * Arithmetic on canonical numbers. Overflow and division by zero throw {@link ArithmeticException}.
 */
final class NumberOperations {
  /** Spark truncates intermediate decimals to this many digits, and then rounds them once. */
  private static final MathContext INTERMEDIATE =
      new MathContext(DataType.DECIMAL_PRECISION_MAX + 1, RoundingMode.DOWN);

  private NumberOperations() {}

  static Object binary(RowOperator operator, Number left, Number right, DataType type) {
    boolean divides =
        operator == RowOperator.DIVIDE
            || operator == RowOperator.INTEGER_DIVIDE
            || operator == RowOperator.REMAINDER;
    if (divides && right.doubleValue() == 0) {
      throw new ArithmeticException("division by zero");
    }
    if (type.isFloating()) {
      return floating(onDoubles(operator, left.doubleValue(), right.doubleValue()), type);
    }
    return type instanceof DataType.Decimal decimal
        ? decimal(onDecimals(operator, (BigDecimal) left, (BigDecimal) right), decimal)
        : integer(onLongs(operator, left.longValue(), right.longValue()), type);
  }

  private static long onLongs(RowOperator operator, long left, long right) {
    return switch (operator) {
      case ADD -> Math.addExact(left, right);
      case SUBTRACT -> Math.subtractExact(left, right);
      case MULTIPLY -> Math.multiplyExact(left, right);
      case REMAINDER -> left % right;
      default -> right == -1 ? Math.negateExact(left) : left / right;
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
        ? floating(-value.doubleValue(), type)
        : integer(Math.negateExact(value.longValue()), type);
  }

  static Object abs(Number value, DataType type) {
    if (type.isFloating()) {
      return floating(Math.abs(value.doubleValue()), type);
    }
    return value.doubleValue() < 0 ? negate(value, type) : value;
  }

  static Object round(Number value, int scale, DataType type) {
    if (!Double.isFinite(value.doubleValue())) {
      return value;
    }
    BigDecimal rounded = exact(value).setScale(scale, RoundingMode.HALF_UP);
    return ValueCasts.toNumber(rounded, type);
  }

  /** Implements FLOOR and CEIL. As in Spark 4.3, they can overflow, and NaN becomes 0. */
  static Object whole(Number value, boolean up, DataType type) {
    if (value instanceof BigDecimal decimal) {
      return decimal(
          decimal.setScale(0, up ? RoundingMode.CEILING : RoundingMode.FLOOR),
          (DataType.Decimal) type);
    }
    if (value instanceof Double number) {
      double whole = up ? Math.ceil(number) : Math.floor(number);
      if (whole < -0x1p63 || whole >= 0x1p63) {
        throw overflow(number, type);
      }
      return (long) whole;
    }
    return value;
  }

  /**
   * Returns a finite number as a decimal. A double becomes the shortest decimal that identifies it;
   * {@link Double#toString} does not always return that before Java 19.
   */
  static BigDecimal exact(Number value) {
    if (value instanceof BigDecimal decimal) {
      return decimal;
    }
    if (!(value instanceof Double || value instanceof Float)) {
      return BigDecimal.valueOf(value.longValue());
    }
    return FloatingDigits.SHORTEST.decimal(value.doubleValue());
  }

  static Object floating(double value, DataType type) {
    if (type.kind() == DataType.Kind.FLOAT) {
      return (float) value;
    }
    return value;
  }

  static BigDecimal decimal(BigDecimal value, DataType.Decimal type) {
    // Check the magnitude first: rescaling a number such as 1E999999999 would exhaust the heap.
    long digits = (long) value.precision() - value.scale();
    if (value.signum() == 0 || digits < -DataType.DECIMAL_PRECISION_MAX - 1) {
      return BigDecimal.ZERO.setScale(type.scale());
    }
    if (digits <= type.precision()) {
      BigDecimal rounded = value.setScale(type.scale(), RoundingMode.HALF_UP);
      if (rounded.precision() <= type.precision()) {
        return rounded;
      }
    }
    throw overflow(value, type);
  }

  static Object integer(long value, DataType type) {
    Number narrow;
    switch (type.kind()) {
      case TINYINT -> narrow = (byte) value;
      case SMALLINT -> narrow = (short) value;
      case INTEGER -> narrow = (int) value;
      default -> narrow = value;
    }
    if (narrow.longValue() != value) {
      throw overflow(value, type);
    }
    return narrow;
  }

  static ArithmeticException overflow(Object value, DataType type) {
    return new ArithmeticException(value + " is out of range for " + type.sql());
  }
}
