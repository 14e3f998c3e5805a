package io.arrowraft.function.conversion;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Severity;
import io.arrowraft.function.Text;
import io.arrowraft.function.number.NumberParsing;
import io.arrowraft.function.number.NumberText;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** MySQL's conversions between numeric types, where they differ from Spark's casts. */
public final class MySqlNumberCasts {
  private MySqlNumberCasts() {}

  /** Returns the 64 bits of the signed or unsigned integer that is nearest to a decimal. */
  @Scalar(value = "mysql.to_integer", sql = Scalar.IMPLICIT, canWarn = true)
  public static long nearestBits(
      CallContext context, BigDecimal value, boolean unsigned, Severity severity) {
    BigDecimal number = value.setScale(0, RoundingMode.HALF_UP);
    BigDecimal clamped =
        number
            .max(NumberParsing.LONG_MIN)
            .min(unsigned ? NumberParsing.UNSIGNED_MAX : NumberParsing.LONG_MAX);
    if (clamped.compareTo(number) != 0) {
      NumberParsing.reportTruncated(
          context, Text.of(number.toString()), DataType.Kind.DECIMAL, severity);
    }
    return clamped.longValue();
  }

  /** Returns the BIGINT that is nearest to a DOUBLE. */
  @Scalar(value = "mysql.to_integer", sql = Scalar.IMPLICIT)
  public static long nearestLong(double value) {
    return (long) Math.rint(value);
  }

  /** Converts a DOUBLE to a FLOAT, and fails if it is too large. */
  @Scalar(value = "mysql.to_float", sql = Scalar.IMPLICIT, canFail = true)
  public static float toFloat(double value) {
    if (Double.isFinite(value) && Math.abs(value) > Float.MAX_VALUE) {
      throw NumberParsing.outOfRange(NumberText.ofDouble(value), "FLOAT");
    }
    return (float) value;
  }
}
