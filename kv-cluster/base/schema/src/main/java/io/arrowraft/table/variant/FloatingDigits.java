package io.arrowraft.table.variant;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;

/**
 * The decimal digits that represent a double or a float. Spark takes them from {@link
 * Double#toString}, which Java 19 changed: {@code 2.0E23} used to be {@code 1.9999999999999998E23}.
 * The results of this class do not depend on the running Java version.
 */
public enum FloatingDigits {
  /** The fewest digits that identify the value, as in Java 19 and later. */
  SHORTEST,

  /**
   * The digits of earlier versions. A later runtime rejects the values for which they may differ.
   */
  BEFORE_JAVA_19;

  /** The digits of the running Java version. */
  public static final FloatingDigits RUNTIME =
      Runtime.version().feature() < 19 ? BEFORE_JAVA_19 : SHORTEST;

  /**
   * Formats a value like {@link Double#toString}, or {@link Float#toString} if it is single.
   *
   * @throws UnsupportedVariantException if this runtime cannot determine the digits
   */
  public String format(double value, boolean single) {
    if (this == RUNTIME || isUnambiguous(value, single)) {
      return single ? Float.toString((float) value) : Double.toString(value);
    }
    if (this == BEFORE_JAVA_19) {
      throw new UnsupportedVariantException(
          ("A variant has the number %s, whose digits differ between Spark's Java version and the"
                  + " stores'. Run Spark on Java 21 or later, or set"
                  + " spark.sql.variant.pushVariantIntoScan to false.")
              .formatted(SHORTEST.format(value, single)));
    }
    BigDecimal digits = shortest(Math.abs(value), single).stripTrailingZeros();
    int exponent = digits.precision() - digits.scale() - 1;
    boolean plain = exponent >= -3 && exponent < 7;
    BigDecimal shown = plain ? digits : digits.movePointLeft(exponent);
    return (value < 0 ? "-" : "")
        + shown.setScale(Math.max(1, shown.scale())).toPlainString()
        + (plain ? "" : "E" + exponent);
  }

  /** Returns a finite double as a decimal, like {@link BigDecimal#valueOf(double)}. */
  public BigDecimal decimal(double value) {
    return new BigDecimal(format(value, false));
  }

  /**
   * Returns whether all Java versions print a value alike. Earlier versions deviate only for large
   * integers, subnormal numbers and small powers of two.
   */
  public static boolean isUnambiguous(double value, boolean single) {
    double size = Math.abs(value);
    if (size == 0 || !Double.isFinite(size)) {
      return true;
    }
    return size < (single ? 0x1p24 : 0x1p53)
        && size >= (single ? Float.MIN_NORMAL : Double.MIN_NORMAL)
        && (size >= 0x1p-20 || size != Math.scalb(1.0, Math.getExponent(size)));
  }

  /**
   * Returns the closest of the shortest decimals, of at least two digits, that round to a value.
   */
  private static BigDecimal shortest(double value, boolean single) {
    BigDecimal exact = new BigDecimal(value);
    for (int digits = 2; ; digits++) {
      // The interval that rounds to a power of two extends further up than down.
      for (RoundingMode mode : List.of(RoundingMode.HALF_EVEN, RoundingMode.UP)) {
        BigDecimal candidate = exact.round(new MathContext(digits, mode));
        String text = candidate.toString();
        if ((single ? Float.parseFloat(text) : Double.parseDouble(text)) == value) {
          return candidate;
        }
      }
    }
  }
}
