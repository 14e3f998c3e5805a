package io.arrowraft.function.conversion;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Severity;
import io.arrowraft.function.Text;
import io.arrowraft.function.number.MySqlDecimals;
import io.arrowraft.function.number.NumberParsing;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.RoundingMode;

/**
 * Converts a string that is compared with a numeric column to the column's type, so that the
 * comparison can use an index: {@code id < '7.5'} becomes {@code id < 8}.
 *
 * <p>The {@code direction} is -1 to round down, 1 to round up, or 0 for an equality. If no value of
 * the type is equal, the result is the smallest one.
 */
public final class ComparedNumbers {
  private ComparedNumbers() {}

  /** Returns the BIGINT that replaces a string in a comparison. */
  @Scalar(value = "mysql.compared_integer", sql = Scalar.IMPLICIT, canWarn = true)
  public static long comparedInteger(
      CallContext context, Text text, int direction, Severity severity) {
    return nearestLong(parse(context, text, severity), direction).longValue();
  }

  /**
   * Returns the sign of the difference between a compared string and the BIGINT that replaces it.
   */
  @Scalar("mysql.compared_rest")
  public static int comparedRest(CallContext context, Text text, int direction) {
    BigDecimal exact = parse(context, text, Severity.IGNORE);
    return exact.compareTo(nearestLong(exact, direction));
  }

  /** Returns the DECIMAL that replaces a string in a comparison with a column of fewer digits. */
  @Scalar(value = "mysql.compared_decimal", sql = Scalar.IMPLICIT, canWarn = true)
  public static BigDecimal comparedDecimal(
      CallContext context, Text text, int direction, Severity severity) {
    BigDecimal largest = MySqlDecimals.largest((DataType.Decimal) context.resultType());
    return nearest(parse(context, text, severity), direction, largest.negate(), largest);
  }

  private static BigDecimal parse(CallContext context, Text text, Severity severity) {
    return NumberParsing.prefix(context, text, DataType.Kind.DOUBLE, severity);
  }

  private static BigDecimal nearestLong(BigDecimal exact, int direction) {
    return nearest(exact, direction, NumberParsing.LONG_MIN, NumberParsing.LONG_MAX);
  }

  private static BigDecimal nearest(
      BigDecimal exact, int direction, BigDecimal min, BigDecimal max) {
    RoundingMode mode = direction > 0 ? RoundingMode.CEILING : RoundingMode.FLOOR;
    BigDecimal nearest = exact.setScale(max.scale(), mode).max(min).min(max);
    return direction == 0 && nearest.compareTo(exact) != 0 ? min : nearest;
  }
}
