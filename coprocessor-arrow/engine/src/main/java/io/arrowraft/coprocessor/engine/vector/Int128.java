package io.arrowraft.coprocessor.engine.vector;

import java.math.BigDecimal;
import java.math.BigInteger;

/** Helpers for 128-bit two's complement integers stored in two longs, and for powers of ten. */
public final class Int128 {
  private static final BigInteger TWO_64 = BigInteger.ONE.shiftLeft(64);
  private static final long[] POWERS = new long[19];
  private static final BigInteger[] BIG_POWERS = new BigInteger[78];

  static {
    long power = 1;
    for (int i = 0; i < POWERS.length; i++) {
      POWERS[i] = power;
      power *= 10;
    }
    BIG_POWERS[0] = BigInteger.ONE;
    for (int i = 1; i < BIG_POWERS.length; i++) {
      BIG_POWERS[i] = BIG_POWERS[i - 1].multiply(BigInteger.TEN);
    }
  }

  private Int128() {}

  /** Returns 10 to the power of {@code exponent}, which must be between 0 and 18. */
  public static long power(int exponent) {
    return POWERS[exponent];
  }

  public static BigInteger bigPower(int exponent) {
    return BIG_POWERS[exponent];
  }

  public static BigInteger toBigInteger(long low, long high) {
    if (high == low >> 63) {
      return BigInteger.valueOf(low);
    }
    BigInteger lower = BigInteger.valueOf(low);
    return BigInteger.valueOf(high).shiftLeft(64).add(low < 0 ? lower.add(TWO_64) : lower);
  }

  public static BigDecimal toBigDecimal(long low, long high, int scale) {
    return high == low >> 63
        ? BigDecimal.valueOf(low, scale)
        : new BigDecimal(toBigInteger(low, high), scale);
  }

  public static int compare(long lowA, long highA, long lowB, long highB) {
    return highA != highB ? Long.compare(highA, highB) : Long.compareUnsigned(lowA, lowB);
  }

  /** Returns whether the number has at most {@code digits} digits. */
  public static boolean fits(BigInteger value, int digits) {
    return value.abs().compareTo(BIG_POWERS[digits]) < 0;
  }

  /** Divides by a power of ten, rounding halves away from zero. */
  public static long divideHalfUp(long value, long power) {
    long quotient = value / power;
    long rest = Math.abs(value % power);
    return rest >= power - rest ? quotient + (value < 0 ? -1 : 1) : quotient;
  }
}
