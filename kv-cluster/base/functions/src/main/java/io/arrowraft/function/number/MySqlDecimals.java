package io.arrowraft.function.number;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/**
 * MySQL's decimal arithmetic, for queries and for stored expressions. The scale of a result depends
 * on the scales of the operands: {@code 2 / 3} is 0.666666666, and {@code 2.0 / 3.0} has 18 digits.
 * Overflow and division by zero throw {@link EvaluationException}.
 */
public final class MySqlDecimals {
  /** The largest precision of a type. */
  public static final int PRECISION_MAX = 65;

  /** The largest scale of a type. Intermediate results have more digits. */
  public static final int SCALE_MAX = 30;

  /** The default of {@code div_precision_increment}. */
  public static final int QUOTIENT_DIGITS = 4;

  /** MySQL computes in words of this many digits, on either side of the point. */
  private static final int WORD_DIGITS = 9;

  private static final int DIGITS_MAX = 9 * WORD_DIGITS;

  private MySqlDecimals() {}

  public static BigDecimal add(BigDecimal left, BigDecimal right) {
    return limited(left.add(right));
  }

  public static BigDecimal subtract(BigDecimal left, BigDecimal right) {
    return limited(left.subtract(right));
  }

  /** If the product would be too long, each factor first loses half of the excess words. */
  public static BigDecimal multiply(BigDecimal left, BigDecimal right) {
    int leftScale = inWords(left.scale());
    int rightScale = inWords(right.scale());

    int integerDigits = inWords(integerDigits(left) + integerDigits(right));
    int excess = Math.max(0, integerDigits + leftScale + rightScale - DIGITS_MAX);
    int smallerLoss =
        Math.min(Math.min(leftScale, rightScale), excess / WORD_DIGITS / 2 * WORD_DIGITS);
    int leftLoss = leftScale <= rightScale ? smallerLoss : excess - smallerLoss;
    BigDecimal product =
        round(left, Math.max(0, leftScale - leftLoss), RoundingMode.DOWN)
            .multiply(round(right, Math.max(0, rightScale - excess + leftLoss), RoundingMode.DOWN));
    return limited(round(product, inWords(SCALE_MAX), RoundingMode.DOWN));
  }

  public static BigDecimal divide(BigDecimal dividend, BigDecimal divisor) {
    int scale = quotientScale(dividend.scale(), divisor.scale());
    return limited(dividend.divide(nonZero(divisor), scale, RoundingMode.DOWN));
  }

  public static BigDecimal remainder(BigDecimal dividend, BigDecimal divisor) {
    return padded(
        dividend.remainder(nonZero(divisor)), Math.max(dividend.scale(), divisor.scale()));
  }

  /** Returns the number of fractional digits after which a quotient is truncated. */
  public static int quotientScale(int dividendScale, int divisorScale) {
    return Math.max(
        inWords(dividendScale) + inWords(divisorScale),
        inWords(dividendScale + divisorScale + QUOTIENT_DIGITS));
  }

  /** Rounds to at most some fractional digits. A negative number of digits rounds the integer. */
  public static BigDecimal round(BigDecimal value, long digits, RoundingMode mode) {
    int scale = (int) Math.max(-DIGITS_MAX, Math.min(value.scale(), digits));
    return padded(value.setScale(scale, mode), 0);
  }

  /** Appends zeros until a value has at least a scale. */
  public static BigDecimal padded(BigDecimal value, int scale) {
    return value.scale() < scale ? value.setScale(scale) : value;
  }

  /** Returns the number of digits before the point, without leading zeros. */
  public static int integerDigits(BigDecimal value) {
    return value.signum() == 0 ? 0 : Math.max(0, value.precision() - value.scale());
  }

  /** Returns whether a type holds a value without rounding. */
  public static boolean fits(BigDecimal value, int precision, int scale) {
    return integerDigits(value) <= precision - scale
        && (value.scale() <= scale || value.stripTrailingZeros().scale() <= scale);
  }

  /** Returns the largest value of a type. */
  public static BigDecimal largest(DataType.Decimal type) {
    return new BigDecimal(Int128.bigPower(type.precision()).subtract(BigInteger.ONE), type.scale());
  }

  /** Limits a value to the range of a type. */
  static BigDecimal clamped(BigDecimal value, DataType.Decimal type) {
    BigDecimal largest = largest(type);
    return value.min(largest).max(largest.negate());
  }

  /** Drops the fractional digits that exceed the size of MySQL's intermediate results. */
  public static BigDecimal limited(BigDecimal value) {
    if (integerDigits(value) > PRECISION_MAX) {
      throw MySqlOperators.overflow(
          value + " has more than " + PRECISION_MAX + " digits", "DECIMAL");
    }
    return round(value, DIGITS_MAX - inWords(integerDigits(value)), RoundingMode.DOWN);
  }

  private static BigDecimal nonZero(BigDecimal divisor) {
    if (divisor.signum() == 0) {
      throw new EvaluationException(EvaluationError.DIVISION_BY_ZERO);
    }
    return divisor;
  }

  private static int inWords(int digits) {
    return (digits + WORD_DIGITS - 1) / WORD_DIGITS * WORD_DIGITS;
  }
}
