package io.arrowraft.function.number;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Severity;
import io.arrowraft.function.Text;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Functions of <em>wide decimals</em>, which can exceed the 38 digits of the type DECIMAL. Such a
 * number is passed as its plain text in a binary string, to which no collation applies.
 */
public final class WideNumbers {
  /** The fractional digits in one {@link #part}. A sum of 10^10 parts has 37 digits. */
  private static final int PART_DIGITS = 27;

  private static final int PRECISION = DataType.DECIMAL_PRECISION_MAX;

  /** The largest scale of an intermediate result. */
  private static final int SCALE_MAX = 81;

  /** Exceeds every scaled number, so that all keys are positive and have the same length. */
  private static final BigInteger KEY_OFFSET = BigInteger.ONE.shiftLeft(500);

  private WideNumbers() {}

  /** Returns the value of a wide decimal, and fails if the bytes are not a number. */
  public static BigDecimal decode(byte[] number) {
    return MySqlDecimals.limited(NumberParsing.parse(Text.wrap(number)));
  }

  /** Returns a wide decimal, and fails if the number has more than 65 integer digits. */
  public static byte[] encode(BigDecimal number) {
    return MySqlDecimals.limited(number).toPlainString().getBytes(StandardCharsets.US_ASCII);
  }

  private static int checkedScale(long scale) {
    if (scale < 0 || scale > SCALE_MAX) {
      throw EvaluationError.INVALID_ARGUMENT.exception(
          "The scale %d is not between 0 and %d.", scale, SCALE_MAX);
    }
    return (int) scale;
  }

  /** Converts a DECIMAL to a wide decimal with at least some fractional digits. */
  @Scalar(value = "mysql.wide_decimal", sql = Scalar.IMPLICIT, canFail = true)
  public static byte[] ofDecimal(BigDecimal value, int scale) {
    return encode(MySqlDecimals.padded(value, checkedScale(scale)));
  }

  /** Returns the wide decimal at the start of a string. */
  @Scalar(value = "mysql.wide_decimal", sql = Scalar.IMPLICIT, canFail = true, canWarn = true)
  public static byte[] ofText(CallContext context, Text text, Severity severity) {
    return encode(NumberParsing.prefix(context, text, DataType.Kind.DECIMAL, severity));
  }

  /** Returns the sum of two wide decimals. */
  @Scalar(value = "mysql.wide_add", sql = "($0 + $1)", canFail = true)
  public static byte[] add(byte[] left, byte[] right) {
    return encode(MySqlDecimals.add(decode(left), decode(right)));
  }

  /** Returns the difference of two wide decimals. */
  @Scalar(value = "mysql.wide_subtract", sql = "($0 - $1)", canFail = true)
  public static byte[] subtract(byte[] left, byte[] right) {
    return encode(MySqlDecimals.subtract(decode(left), decode(right)));
  }

  /** Returns the product of two wide decimals. */
  @Scalar(value = "mysql.wide_multiply", sql = "($0 * $1)", canFail = true)
  public static byte[] multiply(byte[] left, byte[] right) {
    return encode(MySqlDecimals.multiply(decode(left), decode(right)));
  }

  /** Returns the quotient of two wide decimals. */
  @Scalar(value = "mysql.wide_divide", sql = "($0 / $1)", canFail = true)
  public static byte[] divide(byte[] left, byte[] right) {
    return encode(MySqlDecimals.divide(decode(left), decode(right)));
  }

  /** Returns the remainder of two wide decimals. */
  @Scalar(value = "mysql.wide_remainder", sql = "($0 % $1)", canFail = true)
  public static byte[] remainder(byte[] left, byte[] right) {
    return encode(MySqlDecimals.remainder(decode(left), decode(right)));
  }

  /** Returns a wide decimal, or NULL with a warning if it is zero. */
  @Scalar(value = "mysql.wide_divisor", sql = Scalar.IMPLICIT, canFail = true, canWarn = true)
  public static byte @Nullable [] divisor(CallContext context, byte[] number, Severity severity) {
    if (decode(number).signum() != 0) {
      return number;
    }
    MySqlDivision.reportZeroDivisor(context, severity);
    return null;
  }

  /** Returns the larger of two wide decimals. */
  @Scalar(value = "mysql.wide_greatest", sql = "GREATEST($0, $1)", canFail = true)
  public static byte[] greatest(byte[] left, byte[] right) {
    return encode(decode(left).max(decode(right)));
  }

  /** Returns the smaller of two wide decimals. */
  @Scalar(value = "mysql.wide_least", sql = "LEAST($0, $1)", canFail = true)
  public static byte[] least(byte[] left, byte[] right) {
    return encode(decode(left).min(decode(right)));
  }

  /** Negates a wide decimal. */
  @Scalar(value = "mysql.wide_negate", sql = "(- $0)", canFail = true)
  public static byte[] negate(byte[] number) {
    return encode(decode(number).negate());
  }

  /** Returns the absolute value of a wide decimal. */
  @Scalar(value = "mysql.wide_abs", sql = "ABS($0)", canFail = true)
  public static byte[] abs(byte[] number) {
    return encode(decode(number).abs());
  }

  /** Rounds a wide decimal to a number of fractional digits. */
  @Scalar(value = "mysql.wide_round", sql = "ROUND($0, $1, $2)", canFail = true)
  public static byte[] round(byte[] number, long digits, RoundingMode mode) {
    if (mode == RoundingMode.UNNECESSARY) {
      throw EvaluationError.INVALID_ARGUMENT.exception("%s is not a direction of rounding.", mode);
    }
    return encode(MySqlDecimals.round(decode(number), digits, mode));
  }

  /** Rounds a wide decimal to a scale, and fails if it exceeds a precision. */
  @Scalar(value = "mysql.wide_cast", sql = "CAST($0 AS DECIMAL($1, $2))", canFail = true)
  public static byte[] cast(byte[] number, int precision, int scale) {
    BigDecimal rounded = decode(number).setScale(checkedScale(scale), RoundingMode.HALF_UP);
    if (!MySqlDecimals.fits(rounded, precision, scale)) {
      throw NumberParsing.outOfRange(
          rounded.toPlainString(), "DECIMAL(" + precision + ", " + scale + ")");
    }
    return encode(rounded);
  }

  /** Converts a wide decimal to a DOUBLE. */
  @Scalar(value = "mysql.wide_to_double", sql = Scalar.IMPLICIT, canFail = true)
  public static double toDouble(byte[] number) {
    return decode(number).doubleValue();
  }

  /** Formats a wide decimal. */
  @Scalar(value = "mysql.wide_text", sql = Scalar.IMPLICIT, canFail = true)
  public static String text(byte[] number) {
    return decode(number).toPlainString();
  }

  /** Returns bytes that compare as the wide decimals do. */
  @Scalar(value = "mysql.wide_key", sql = Scalar.IMPLICIT, canFail = true)
  public static byte[] key(byte[] number) {
    return decode(number).setScale(SCALE_MAX).unscaledValue().add(KEY_OFFSET).toByteArray();
  }

  /** Rounds a wide decimal to a scale, and optionally pads it to that scale. */
  @Scalar(value = "mysql.wide_shown", sql = Scalar.IMPLICIT, canFail = true)
  public static byte[] shown(byte[] number, int scale, boolean padded) {
    BigDecimal rounded = MySqlDecimals.round(decode(number), scale, RoundingMode.HALF_UP);
    return encode(padded ? rounded.setScale(checkedScale(scale)) : rounded);
  }

  /** Marks a wide decimal as a column of a query's result. The scales only describe that column. */
  @Scalar(value = "mysql.wide_result", sql = Scalar.IMPLICIT)
  public static byte[] result(byte[] number, int shownScale, int typeScale) {
    return number;
  }

  /**
   * Converts a wide decimal to a DECIMAL, and fails unless the digits that MySQL shows are kept.
   */
  @Scalar(value = "mysql.wide_narrow", sql = Scalar.IMPLICIT, canFail = true)
  public static BigDecimal narrow(CallContext context, byte[] number, int shownScale) {
    BigDecimal shown = MySqlDecimals.round(decode(number), shownScale, RoundingMode.HALF_UP);
    return exact(shown, ExactNumbers.scaleOf(context.resultType()));
  }

  /** Converts to 38 digits with a scale, and fails if that would change the value. */
  public static BigDecimal exact(BigDecimal value, int scale) {
    if (!MySqlDecimals.fits(value, PRECISION, scale)) {
      throw EvaluationError.NUMERIC_OVERFLOW.exception(
          "DECIMAL value is out of range: %s does not fit DECIMAL(%d,%d). Apply ROUND to the expression, or cast it to DOUBLE.",
          value.toPlainString(), PRECISION, scale);
    }
    return value.setScale(scale);
  }

  /** Returns the integer of a wide decimal for position 0, and then groups of fractional digits. */
  @Scalar(value = "mysql.wide_part", canFail = true)
  public static BigDecimal part(byte[] number, int position) {
    BigInteger digits =
        decode(number).movePointRight(checkedScale((long) position * PART_DIGITS)).toBigInteger();
    return exact(
        new BigDecimal(position == 0 ? digits : digits.remainder(Int128.bigPower(PART_DIGITS))), 0);
  }

  /** Combines the sums of the first three parts of wide decimals. */
  @Scalar(value = "mysql.wide_of_parts", canFail = true)
  public static byte[] ofParts(BigDecimal integer, BigDecimal high, BigDecimal low, int scale) {
    BigDecimal sum =
        integer.add(high.movePointLeft(PART_DIGITS)).add(low.movePointLeft(2 * PART_DIGITS));
    return ofDecimal(sum.stripTrailingZeros(), scale);
  }

  /** Returns a DECIMAL such that no other value of its type is between it and a wide decimal. */
  @Scalar(value = "mysql.wide_adjacent", sql = Scalar.IMPLICIT, canFail = true)
  public static BigDecimal adjacent(CallContext context, byte[] number) {
    DataType.Decimal type = (DataType.Decimal) context.resultType();
    return MySqlDecimals.clamped(decode(number).setScale(type.scale(), RoundingMode.DOWN), type);
  }
}
