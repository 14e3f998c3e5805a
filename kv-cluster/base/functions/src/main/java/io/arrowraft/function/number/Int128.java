package io.arrowraft.function.number;

import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A mutable 128-bit integer in two's complement: the unscaled value of a decimal. A caller reuses
 * an instance for all rows. Operations use 64-bit instructions if the values allow that, and
 * allocate only if an intermediate result exceeds 128 bits.
 *
 * <p>The static methods take the two halves of a value that is stored elsewhere.
 */
public final class Int128 {
  /** Every number with this many digits fits a long. */
  public static final int LONG_DIGITS = 18;

  private static final int DIGITS_MAX = DataType.DECIMAL_PRECISION_MAX;
  private static final long DOUBLE_EXACT_MAX = 1L << 53;
  private static final long LOW_32_BITS = 0xFFFF_FFFFL;
  private static final BigInteger TWO_64 = BigInteger.ONE.shiftLeft(Long.SIZE);

  // The powers of ten, by exponent.
  private static final BigInteger[] POWERS =
      IntStream.rangeClosed(0, DIGITS_MAX).mapToObj(BigInteger.TEN::pow).toArray(BigInteger[]::new);
  private static final long[] POWERS_LOW =
      Stream.of(POWERS).mapToLong(BigInteger::longValue).toArray();
  private static final long[] POWERS_HIGH =
      Stream.of(POWERS).mapToLong(power -> power.shiftRight(Long.SIZE).longValue()).toArray();

  private long low;
  private long high;

  // The absolute value of the remainder of the last call of divideMagnitudes.
  private long restLow;
  private long restHigh;

  /** Returns 10 to the power of {@code exponent}, which must be between 0 and 18. */
  public static long power(int exponent) {
    return POWERS_LOW[Objects.checkIndex(exponent, LONG_DIGITS + 1)];
  }

  /** Returns 10 to the power of {@code exponent}, which must be between 0 and 38. */
  public static BigInteger bigPower(int exponent) {
    return POWERS[exponent];
  }

  public static BigInteger toBigInteger(long low, long high) {
    if (high == low >> 63) {
      return BigInteger.valueOf(low);
    }
    BigInteger lower = BigInteger.valueOf(low);
    return BigInteger.valueOf(high).shiftLeft(Long.SIZE).add(low < 0 ? lower.add(TWO_64) : lower);
  }

  public static BigDecimal toBigDecimal(long low, long high, int scale) {
    return high == low >> 63
        ? BigDecimal.valueOf(low, scale)
        : new BigDecimal(toBigInteger(low, high), scale);
  }

  /** Returns the double that is nearest to a decimal. */
  public static double toDouble(long low, long high, int scale) {
    // If both operands are exact as doubles, the division is the only rounding.
    boolean exact = high == low >> 63 && low > -DOUBLE_EXACT_MAX && low < DOUBLE_EXACT_MAX;
    return exact && scale <= LONG_DIGITS
        ? (double) low / (double) POWERS_LOW[scale]
        : toBigDecimal(low, high, scale).doubleValue();
  }

  public static int compare(long lowA, long highA, long lowB, long highB) {
    return highA != highB ? Long.compare(highA, highB) : Long.compareUnsigned(lowA, lowB);
  }

  /** Returns whether the number has at most {@code digits} digits. */
  public static boolean fits(BigInteger value, int digits) {
    return value.abs().compareTo(POWERS[digits]) < 0;
  }

  /** Divides by a positive number, rounding halves away from zero. */
  public static long divideHalfUp(long value, long divisor) {
    return roundedQuotient(value, divisor, RoundingMode.HALF_UP);
  }

  private static long roundedQuotient(long value, long positiveDivisor, RoundingMode mode) {
    long quotient = value / positiveDivisor;
    long rest = Math.abs(value - quotient * positiveDivisor);
    boolean away = roundsAway(mode, value < 0, rest >= positiveDivisor - rest) && rest != 0;
    return away ? quotient + Long.signum(value) : quotient;
  }

  /** Returns whether an inexact quotient is rounded away from zero. */
  private static boolean roundsAway(RoundingMode mode, boolean negative, boolean restIsHalfOrMore) {
    return switch (mode) {
      case DOWN -> false;
      case HALF_UP -> restIsHalfOrMore;
      case FLOOR -> negative;
      case CEILING -> !negative;
      default -> throw new IllegalArgumentException("SQL does not round decimals with " + mode);
    };
  }

  public long low() {
    return low;
  }

  public long high() {
    return high;
  }

  /** Sets the value from its halves, and returns this instance. */
  public Int128 set(long low, long high) {
    this.low = low;
    this.high = high;
    return this;
  }

  /** Sets the value, and returns this instance. */
  public Int128 set(long value) {
    return set(value, value >> 63);
  }

  public boolean isZero() {
    return (low | high) == 0;
  }

  public boolean isNegative() {
    return high < 0;
  }

  public boolean fitsLong() {
    return high == low >> 63;
  }

  /** Returns whether the value has at most {@code digits} digits, which must be 38 or fewer. */
  public boolean fitsPrecision(int digits) {
    long magnitudeHigh = magnitudeHigh();
    return magnitudeHigh >= 0
        && compare(magnitudeLow(), magnitudeHigh, POWERS_LOW[digits], POWERS_HIGH[digits]) < 0;
  }

  private long magnitudeLow() {
    return isNegative() ? -low : low;
  }

  private long magnitudeHigh() {
    return isNegative() ? ~high + (low == 0 ? 1 : 0) : high;
  }

  public void negate() {
    set(-low, ~high + (low == 0 ? 1 : 0));
  }

  /** Adds another value. Returns false, and leaves the value undefined, on overflow. */
  public boolean add(Int128 other) {
    boolean negative = isNegative();
    long sum = low + other.low;
    set(sum, high + other.high + (Long.compareUnsigned(sum, low) < 0 ? 1 : 0));
    return (negative != other.isNegative() || negative == isNegative()) && magnitudeHigh() >= 0;
  }

  /** Multiplies by another value. Returns false, and leaves the value unchanged, on overflow. */
  public boolean multiply(Int128 other) {
    boolean fits = multiplyByMagnitude(other.magnitudeLow(), other.magnitudeHigh());
    if (fits && other.isNegative()) {
      negate();
    }
    return fits;
  }

  /**
   * Multiplies by 10 to the power of {@code exponent}, which must not be negative. Returns false,
   * and leaves the value unchanged, on overflow.
   */
  public boolean scaleUp(int exponent) {
    return exponent > DIGITS_MAX
        ? isZero()
        : exponent == 0 || multiplyByMagnitude(POWERS_LOW[exponent], POWERS_HIGH[exponent]);
  }

  private boolean multiplyByMagnitude(long factorLow, long factorHigh) {
    if (fitsLong() && factorHigh == 0 && factorLow >= 0) {
      set(low * factorLow, Math.multiplyHigh(low, factorLow));
      return true;
    }
    return multiplyWide(factorLow, factorHigh);
  }

  private boolean multiplyWide(long factorLow, long factorHigh) {
    long ownLow = magnitudeLow();
    long ownHigh = magnitudeHigh();
    // At most one operand of a product that fits has a high half, so there is one cross term.
    long upper = ownHigh | factorHigh;
    long lower = ownHigh == 0 ? ownLow : factorLow;
    long cross = upper * lower;
    long carry = unsignedMultiplyHigh(ownLow, factorLow);
    if ((ownHigh != 0 && factorHigh != 0)
        || unsignedMultiplyHigh(upper, lower) != 0
        || (cross | carry | (cross + carry)) < 0) {
      return false;
    }
    setSigned(ownLow * factorLow, cross + carry, isNegative());
    return true;
  }

  private void setSigned(long magnitudeLow, long magnitudeHigh, boolean negative) {
    set(magnitudeLow, magnitudeHigh);
    if (negative) {
      negate();
    }
  }

  /**
   * Converts an unscaled value to another scale: 1250 at scale 3 is 13 at scale 1, if rounded half
   * up. Returns false on overflow.
   *
   * @param mode {@code DOWN}, {@code HALF_UP}, {@code FLOOR} or {@code CEILING}
   */
  public boolean rescale(int fromScale, int toScale, RoundingMode mode) {
    int dropped = fromScale - toScale;
    if (dropped <= 0) {
      return scaleUp(-dropped);
    } else if (dropped > DIGITS_MAX) {
      set(isZero() || !roundsAway(mode, isNegative(), false) ? 0 : isNegative() ? -1 : 1);
    } else {
      divideByMagnitude(POWERS_LOW[dropped], POWERS_HIGH[dropped], mode);
    }
    return true;
  }

  /**
   * Computes {@code this * 10^exponent / divisor} with a single rounding. For decimals, the
   * exponent is the scale of the result, minus that of the dividend, plus that of the divisor.
   * Returns false on overflow.
   *
   * @param divisor not zero; its value is undefined afterwards
   * @param mode as for {@link #rescale}
   */
  public boolean divide(Int128 divisor, int exponent, RoundingMode mode) {
    if (!(exponent >= 0 ? scaleUp(exponent) : divisor.scaleUp(-exponent))) {
      return divideBeyond128Bits(divisor, exponent, mode);
    }
    if (divisor.isNegative()) {
      negate();
      divisor.negate();
    }
    divideByMagnitude(divisor.low, divisor.high, mode);
    return true;
  }

  private boolean divideBeyond128Bits(Int128 divisor, int exponent, RoundingMode mode) {
    BigInteger quotient =
        toBigDecimal(low, high, -exponent)
            .divide(toBigDecimal(divisor.low, divisor.high, 0), 0, mode)
            .unscaledValue();
    set(quotient.longValue(), quotient.shiftRight(Long.SIZE).longValue());
    return quotient.abs().bitLength() < 2 * Long.SIZE;
  }

  /** Computes the remainder, which has the sign of this value. The divisor must not be zero. */
  public void remainder(Int128 divisor) {
    if (fitsLong() && divisor.fitsLong()) {
      set(low % divisor.low);
    } else {
      boolean negative = isNegative();
      divideMagnitudes(divisor.magnitudeLow(), divisor.magnitudeHigh());
      setSigned(restLow, restHigh, negative);
    }
  }

  private void divideByMagnitude(long divisorLow, long divisorHigh, RoundingMode mode) {
    if (fitsLong() && divisorHigh == 0 && divisorLow > 0) {
      set(roundedQuotient(low, divisorLow, mode));
    } else {
      divideWide(divisorLow, divisorHigh, mode);
    }
  }

  private void divideWide(long divisorLow, long divisorHigh, RoundingMode mode) {
    boolean negative = isNegative();
    divideMagnitudes(divisorLow, divisorHigh);
    long doubledHigh = restHigh << 1 | restLow >>> 63;
    boolean halfOrMore =
        doubledHigh < 0 || compare(restLow << 1, doubledHigh, divisorLow, divisorHigh) >= 0;
    if ((restLow | restHigh) != 0 && roundsAway(mode, negative, halfOrMore)) {
      set(low + 1, low == -1 ? high + 1 : high);
    }
    setSigned(low, high, negative);
  }

  /**
   * Divides the absolute value by a positive divisor, and sets the rest. See Warren, <i>Hacker's
   * Delight</i>, 2nd edition, section 9-5.
   */
  private void divideMagnitudes(long divisorLow, long divisorHigh) {
    restLow = magnitudeLow();
    restHigh = magnitudeHigh();
    if (divisorHigh == 0) {
      high = Long.divideUnsigned(restHigh, divisorLow);
      low = divideTo64Bits(restLow, restHigh - high * divisorLow, divisorLow);
      restLow -= low * divisorLow;
      restHigh = 0;
      return;
    }
    // The leading 64 bits of the divisor give an estimate that is correct or too large by one.
    int shift = Long.numberOfLeadingZeros(divisorHigh);
    long leading = divisorHigh << shift | divisorLow >>> (Long.SIZE - shift);
    long estimate = divideTo64Bits(restLow, restHigh, leading) >>> (Long.SIZE - shift);
    set(Math.max(0, estimate - 1), 0);
    subtractFromRest(low * divisorLow, low * divisorHigh + unsignedMultiplyHigh(low, divisorLow));
    if (compare(restLow, restHigh, divisorLow, divisorHigh) >= 0) {
      subtractFromRest(divisorLow, divisorHigh);
      low++;
    }
  }

  private void subtractFromRest(long otherLow, long otherHigh) {
    restHigh -= otherHigh + (Long.compareUnsigned(restLow, otherLow) < 0 ? 1 : 0);
    restLow -= otherLow;
  }

  /**
   * Divides unsigned numbers, where {@code high} is less than the divisor. This is Knuth's
   * algorithm D with 32-bit digits, as in section 9-4 of <i>Hacker's Delight</i>.
   */
  private static long divideTo64Bits(long low, long high, long divisor) {
    int shift = Long.numberOfLeadingZeros(divisor);
    long normalized = divisor << shift;
    long upper = shift == 0 ? high : high << shift | low >>> (Long.SIZE - shift);
    long lower = low << shift;
    long first = quotientDigit(upper, lower >>> Integer.SIZE, normalized);
    long rest = (upper << Integer.SIZE | lower >>> Integer.SIZE) - first * normalized;
    return first << Integer.SIZE | quotientDigit(rest, lower & LOW_32_BITS, normalized);
  }

  private static long quotientDigit(long upperDigits, long nextDigit, long divisor) {
    long leading = divisor >>> Integer.SIZE;
    long digit = Long.divideUnsigned(upperDigits, leading);
    for (long rest = upperDigits - digit * leading; rest <= LOW_32_BITS; rest += leading) {
      long product = digit * (divisor & LOW_32_BITS);
      if (digit <= LOW_32_BITS
          && Long.compareUnsigned(product, rest << Integer.SIZE | nextDigit) <= 0) {
        break;
      }
      digit--;
    }
    return digit;
  }

  private static long unsignedMultiplyHigh(long x, long y) {
    return Math.multiplyHigh(x, y) + ((x >> 63) & y) + ((y >> 63) & x);
  }

  @Override
  public String toString() {
    return toBigInteger(low, high).toString();
  }
}
