package io.arrowraft.function.number;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Scalar;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.stream.IntStream;

/**
 * Rounds floating-point numbers. Spark rounds their decimal digits, and MySQL their binary value.
 */
public final class FloatingRounding {
  /** No double has a digit this far from the point. */
  private static final int SCALE_MAX = 400;

  /** The powers of ten, by exponent. Those from 1e309 are infinite. */
  private static final double[] POWERS =
      IntStream.rangeClosed(0, SCALE_MAX).mapToDouble(n -> Double.parseDouble("1e" + n)).toArray();

  private FloatingRounding() {}

  /** Rounds down to a BIGINT, limited to the range of that type. */
  @Scalar("spark.floor")
  public static long floorToLong(double value) {
    return (long) Math.floor(value);
  }

  /** Rounds up to a BIGINT, limited to the range of that type. */
  @Scalar("spark.ceil")
  public static long ceilToLong(double value) {
    return (long) Math.ceil(value);
  }

  /** Returns the largest integer that is not greater than a number. */
  @Scalar("mysql.floor")
  public static double floor(double value) {
    return Math.floor(value);
  }

  /** Returns the smallest integer that is not less than a number. */
  @Scalar("mysql.ceil")
  public static double ceil(double value) {
    return Math.ceil(value);
  }

  /** Returns a DOUBLE, or fails if {@code floor} and {@code ceil} would overflow in Spark 4.3. */
  @Scalar(value = "spark.within_bigint", canFail = true)
  public static double withinBigint(double value) {
    if (value < -0x1p63 || value >= 0x1p63) {
      throw new EvaluationException(EvaluationError.ARITHMETIC_OVERFLOW);
    }
    return value;
  }

  /** Rounds to an integer, with halves to the even one. */
  @Scalar("spark.rint")
  public static double rint(double value) {
    return Math.rint(value);
  }

  /** Rounds the shortest decimal form of a DOUBLE, with halves away from zero. */
  @Scalar("spark.round")
  public static double roundDouble(double value, int digits) {
    return Double.isFinite(value) ? roundShortest(value, digits).doubleValue() : value;
  }

  /** Rounds a FLOAT as a DOUBLE. */
  @Scalar("spark.round")
  public static float roundFloat(float value, int digits) {
    return Float.isFinite(value) ? roundShortest(value, digits).floatValue() : value;
  }

  private static BigDecimal roundShortest(double value, int digits) {
    return NumberText.shortest(value).setScale(limited(digits), RoundingMode.HALF_UP);
  }

  /** Rounds a DOUBLE to a number of fractional digits, with halves to the even digit. */
  @Scalar("mysql.round")
  public static double round(double value, long digits) {
    return roundBinary(value, limited(digits), RoundingMode.HALF_EVEN);
  }

  /** Removes the digits of a DOUBLE after a number of fractional digits. */
  @Scalar("mysql.truncate")
  public static double truncate(double value, long digits) {
    return roundBinary(value, limited(digits), RoundingMode.DOWN);
  }

  private static int limited(long digits) {
    return (int) Math.max(-SCALE_MAX, Math.min(SCALE_MAX, digits));
  }

  private static double roundBinary(double value, int digits, RoundingMode mode) {
    double factor = POWERS[Math.abs(digits)];
    double scaled = digits < 0 ? value / factor : value * factor;
    if (!Double.isFinite(scaled) || Double.isInfinite(factor)) {
      return digits < 0 ? 0 : value;
    }
    double integer =
        mode == RoundingMode.DOWN
            ? Math.copySign(Math.floor(Math.abs(scaled)), scaled)
            : Math.rint(scaled);
    return digits < 0 ? integer * factor : integer / factor;
  }
}
