package io.arrowraft.sql.expression.runtime;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.evaluation.MySqlDecimals;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.function.Supplier;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Functions on decimals that can exceed Catalyst's 38 digits. Such a number is passed as its plain
 * text in a binary string, to which no collation applies. A severity is one of {@link
 * io.arrowraft.sql.error.Warnings}.
 */
public final class WideNumbers {
  /** The fractional digits in one {@link #part}. A sum of 10^10 parts has 37 digits. */
  public static final int PART_DIGITS = 27;

  private static final int PRECISION = DecimalType.MAX_PRECISION();
  private static final int KEY_SCALE = 81;

  /** Exceeds every scaled number, so that all keys are positive and have the same length. */
  private static final BigInteger KEY_OFFSET = BigInteger.ONE.shiftLeft(500);

  private WideNumbers() {}

  public static BigDecimal decode(byte[] number) {
    return new BigDecimal(new String(number, US_ASCII));
  }

  static byte[] encode(BigDecimal number) {
    return computed(() -> MySqlDecimals.limited(number));
  }

  private static byte[] computed(Supplier<BigDecimal> result) {
    try {
      return result.get().toPlainString().getBytes(US_ASCII);
    } catch (ArithmeticException overflow) {
      throw MySqlOperators.overflow(overflow.getMessage(), "DECIMAL");
    }
  }

  public static byte[] ofDecimal(Decimal value, int scale) {
    return encode(MySqlDecimals.padded(value.toJavaBigDecimal(), scale));
  }

  public static byte[] ofText(UTF8String text, int severity) {
    return encode(MySqlConversions.prefix(text, "DECIMAL", severity));
  }

  public static byte[] add(byte[] left, byte[] right) {
    return computed(() -> MySqlDecimals.add(decode(left), decode(right)));
  }

  public static byte[] subtract(byte[] left, byte[] right) {
    return computed(() -> MySqlDecimals.subtract(decode(left), decode(right)));
  }

  public static byte[] multiply(byte[] left, byte[] right) {
    return computed(() -> MySqlDecimals.multiply(decode(left), decode(right)));
  }

  public static byte[] divide(byte[] left, byte[] right) {
    return computed(() -> MySqlDecimals.divide(decode(left), decode(right)));
  }

  public static byte[] remainder(byte[] left, byte[] right) {
    return computed(() -> MySqlDecimals.remainder(decode(left), decode(right)));
  }

  /** Returns NULL for zero. */
  public static byte[] divisor(byte[] number, int severity) {
    return MySqlOperators.unlessZero(number, decode(number).signum() == 0, severity);
  }

  public static byte[] greatest(byte[] left, byte[] right) {
    return encode(decode(left).max(decode(right)));
  }

  public static byte[] least(byte[] left, byte[] right) {
    return encode(decode(left).min(decode(right)));
  }

  public static byte[] negate(byte[] number) {
    return encode(decode(number).negate());
  }

  public static byte[] abs(byte[] number) {
    return encode(decode(number).abs());
  }

  /** Rounds with the {@link RoundingMode} of a name. */
  public static byte[] round(byte[] number, long digits, UTF8String mode) {
    return encode(
        MySqlDecimals.round(decode(number), digits, RoundingMode.valueOf(mode.toString())));
  }

  /** Implements {@code CAST(... AS DECIMAL(precision, scale))}. */
  public static byte[] cast(byte[] number, int precision, int scale) {
    BigDecimal rounded = decode(number).setScale(scale, RoundingMode.HALF_UP);
    if (!MySqlDecimals.fits(rounded, precision, scale)) {
      throw SqlError.OUT_OF_RANGE.exception(
          "The value %s is out of range for DECIMAL(%d, %d).",
          rounded.toPlainString(), precision, scale);
    }
    return encode(rounded);
  }

  public static double toDouble(byte[] number) {
    return decode(number).doubleValue();
  }

  /** Returns bytes that compare as the numbers do. */
  public static byte[] key(byte[] number) {
    return decode(number).setScale(KEY_SCALE).unscaledValue().add(KEY_OFFSET).toByteArray();
  }

  /** Rounds to a scale, and optionally pads to it. */
  public static byte[] shown(byte[] number, int scale, boolean padded) {
    BigDecimal rounded = MySqlDecimals.round(decode(number), scale, RoundingMode.HALF_UP);
    return encode(padded ? rounded.setScale(scale) : rounded);
  }

  /** Marks a column of a query's result. The scales only describe that column. */
  public static byte[] result(byte[] number, int shownScale, int typeScale) {
    return number;
  }

  /** Converts to 38 digits, and fails unless the digits that MySQL shows are kept. */
  public static Decimal narrow(byte[] number, int shownScale, int typeScale) {
    return exact(MySqlDecimals.round(decode(number), shownScale, RoundingMode.HALF_UP), typeScale);
  }

  /** Converts to 38 digits with a scale, and fails if that would change the value. */
  public static Decimal exact(BigDecimal value, int scale) {
    if (!MySqlDecimals.fits(value, PRECISION, scale)) {
      throw SqlError.NUMERIC_OVERFLOW.exception(
          "DECIMAL value is out of range: %s does not fit DECIMAL(%d,%d). Apply ROUND to the expression, or cast it to DOUBLE.",
          value.toPlainString(), PRECISION, scale);
    }
    return Decimal.apply(value.setScale(scale), PRECISION, scale);
  }

  /** Returns the integer for position 0, and then successive groups of fractional digits. */
  public static Decimal part(byte[] number, int position) {
    BigInteger digits = decode(number).movePointRight(position * PART_DIGITS).toBigInteger();
    return exact(
        new BigDecimal(position == 0 ? digits : digits.remainder(BigInteger.TEN.pow(PART_DIGITS))),
        0);
  }

  /** Combines the sums of the first three {@link #part}s. */
  public static byte[] ofParts(Decimal integer, Decimal high, Decimal low, int scale) {
    BigDecimal sum =
        integer
            .toJavaBigDecimal()
            .add(high.toJavaBigDecimal().movePointLeft(PART_DIGITS))
            .add(low.toJavaBigDecimal().movePointLeft(2 * PART_DIGITS));
    return encode(MySqlDecimals.padded(sum.stripTrailingZeros(), scale));
  }

  /** Returns a value of a type such that no other value of it is between that one and a number. */
  public static Decimal adjacent(byte[] number, int precision, int scale) {
    BigDecimal largest = MySqlConversions.largest(precision, scale);
    BigDecimal truncated = decode(number).setScale(scale, RoundingMode.DOWN);
    return Decimal.apply(truncated.min(largest).max(largest.negate()), precision, scale);
  }
}
