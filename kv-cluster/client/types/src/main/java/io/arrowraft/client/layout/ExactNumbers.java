package io.arrowraft.client.layout;

import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** Converts between Java number types, but only if the value does not change. */
public final class ExactNumbers {
  private ExactNumbers() {}

  /**
   * Returns {@code number} as an instance of {@code type}, or null if that type is not a number
   * type or cannot represent the value exactly.
   */
  public static @Nullable Object convert(Number number, Class<?> type) {
    if (type.isInstance(number)) {
      return number;
    }
    if (isFloating(number) && !Double.isFinite(number.doubleValue())) {
      return floating(number, type);
    }
    BigDecimal exact = decimal(number);
    if (type == BigDecimal.class) {
      return exact;
    }
    if (type == Double.class || type == Float.class) {
      Number rounded = floating(number, type);
      return Double.isFinite(rounded.doubleValue()) && decimal(rounded).compareTo(exact) == 0
          ? rounded
          : null;
    }
    return exact.scale() > 0 && exact.stripTrailingZeros().scale() > 0
        ? null
        : integer(exact.toBigInteger(), type);
  }

  private static @Nullable Number floating(Number number, Class<?> type) {
    if (type == Double.class) {
      return number.doubleValue();
    }
    return type == Float.class ? Float.valueOf(number.floatValue()) : null;
  }

  private static @Nullable Object integer(BigInteger number, Class<?> type) {
    int bits = number.bitLength();
    if (type == Long.class && bits < Long.SIZE) {
      return number.longValue();
    }
    if (type == Integer.class && bits < Integer.SIZE) {
      return number.intValue();
    }
    if (type == Short.class && bits < Short.SIZE) {
      return number.shortValue();
    }
    if (type == Byte.class && bits < Byte.SIZE) {
      return number.byteValue();
    }
    return type == BigInteger.class ? number : null;
  }

  private static boolean isFloating(Number number) {
    return number instanceof Double || number instanceof Float;
  }

  private static BigDecimal decimal(Number number) {
    if (number instanceof BigDecimal decimal) {
      return decimal;
    }
    if (number instanceof BigInteger big) {
      return new BigDecimal(big);
    }
    return isFloating(number)
        ? new BigDecimal(number.doubleValue())
        : BigDecimal.valueOf(number.longValue());
  }
}
