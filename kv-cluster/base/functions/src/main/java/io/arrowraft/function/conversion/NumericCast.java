package io.arrowraft.function.conversion;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.number.NumberText;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Spark's ANSI casts from and to BOOLEAN, and from floating-point numbers. The casts from exact
 * numbers to other numbers are operators of the callers.
 */
public final class NumericCast extends RowFunction {
  private NumericCast() {}

  /** Converts a BOOLEAN or a floating-point number to a number, or a number to a BOOLEAN. */
  @Scalar(value = "spark.cast", sql = Scalar.IMPLICIT, canFail = true)
  public static RowFunction cast() {
    return new NumericCast();
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Stream.of(DataType.BIGINT, DataType.BOOLEAN)
        .filter(type -> canReturn(arguments, type))
        .findFirst();
  }

  @Override
  public boolean canReturn(List<DataType> arguments, DataType result) {
    if (arguments.size() != 1) {
      return false;
    }
    DataType from = arguments.get(0);
    return result.equals(DataType.BOOLEAN)
        ? from.isNumeric()
        : result.isNumeric() && (from.isFloating() || from.equals(DataType.BOOLEAN));
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    set(argumentOf(arguments), arguments.resultType(), result);
  }

  static void set(double value, DataType type, Result result) {
    switch (type.kind()) {
      case BOOLEAN -> result.set(value != 0 ? 1L : 0L);
      case TINYINT -> result.set(truncated(value, Byte.MAX_VALUE));
      case SMALLINT -> result.set(truncated(value, Short.MAX_VALUE));
      case INTEGER -> result.set(truncated(value, Integer.MAX_VALUE));
      case BIGINT -> result.set(truncated(value, Long.MAX_VALUE));
      case FLOAT -> result.set((double) (float) value);
      case DOUBLE -> result.set(value);
      default -> setDecimal(value, (DataType.Decimal) type, result);
    }
  }

  /** An exact number becomes a BOOLEAN, so it only matters whether it is zero. */
  private static double argumentOf(Arguments arguments) {
    return switch (arguments.type(0).kind()) {
      case FLOAT, DOUBLE -> arguments.floating(0);
      case DECIMAL -> (double) (arguments.unscaledLow(0) | arguments.unscaledHigh(0));
      default -> (double) arguments.number(0);
    };
  }

  private static long truncated(double value, long max) {
    if (Math.floor(value) <= (double) max && Math.ceil(value) >= (double) (-max - 1)) {
      return (long) value;
    }
    throw new EvaluationException(EvaluationError.CAST_OVERFLOW);
  }

  private static void setDecimal(double value, DataType.Decimal type, Result result) {
    if (!Double.isFinite(value)) {
      result.setNull();
      return;
    }
    BigDecimal rounded = NumberText.shortest(value).setScale(type.scale(), RoundingMode.HALF_UP);
    if (rounded.precision() > type.precision()) {
      throw EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE.exception(
          "%s is out of range for %s", NumberText.ofDouble(value), type.sql());
    }
    result.set(rounded.unscaledValue());
  }
}
