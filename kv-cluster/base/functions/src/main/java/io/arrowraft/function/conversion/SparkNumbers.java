package io.arrowraft.function.conversion;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.value.CanonicalValues;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** Fits single numbers to a type, as Spark's ANSI mode does. */
public final class SparkNumbers {
  private SparkNumbers() {}

  /** Converts an integer or a decimal to any numeric type. */
  public static Object cast(Number value, DataType type) {
    if (type.isFloating()) {
      return floating(value, type);
    } else if (type instanceof DataType.Decimal decimal) {
      return decimal(
          value instanceof BigDecimal exact ? exact : BigDecimal.valueOf(value.longValue()),
          decimal);
    } else if (value instanceof BigDecimal exact && exact.toBigInteger().bitLength() >= Long.SIZE) {
      throw outOfRange(EvaluationError.CAST_OVERFLOW, value, type);
    }
    return integer(value.longValue(), type, EvaluationError.CAST_OVERFLOW);
  }

  /** An exact number must be rounded to a float directly, not by way of a double. */
  public static double floating(Number value, DataType type) {
    return type.kind() == DataType.Kind.FLOAT ? value.floatValue() : value.doubleValue();
  }

  /** Rounds half up to the scale of a type. Fails if the precision is exceeded. */
  public static BigDecimal decimal(BigDecimal value, DataType.Decimal type) {
    BigDecimal rounded = value.setScale(type.scale(), RoundingMode.HALF_UP);
    if (rounded.precision() > type.precision()) {
      throw outOfRange(EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE, value, type);
    }
    return rounded;
  }

  /** Returns an integer, or fails if it does not fit a type. */
  public static Long integer(long value, DataType type, EvaluationError overflow) {
    if (((Number) CanonicalValues.ofResult(value, type)).longValue() != value) {
      throw outOfRange(overflow, value, type);
    }
    return value;
  }

  public static EvaluationException outOfRange(EvaluationError error, Object value, DataType type) {
    return error.exception("%s is out of range for %s", value, type.sql());
  }
}
