package io.arrowraft.coprocessor.engine.variant;

import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.table.CastStrings;
import io.arrowraft.table.DataType;
import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.UnsupportedVariantException;
import io.arrowraft.table.variant.VariantKind;
import io.arrowraft.table.variant.VariantReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Casts the values of a variant to numbers, as Spark's {@code try_cast} does. Each method sets a
 * row of a vector, or returns false if the cast fails.
 */
final class VariantNumbers {
  private static final long MICROS_PER_SECOND = 1_000_000;
  private static final long[] POWERS_OF_TEN =
      LongStream.iterate(1, power -> 10 * power).limit(19).toArray();

  /** Integers below this limit are exact as doubles. */
  private static final long EXACT_DOUBLES = 1L << 52;

  /** Maximum length of a numeric string. The time to parse a decimal is quadratic in its length. */
  private static final int DIGITS_MAX = 10_000;

  private static final Pattern INTEGER = Pattern.compile("[+-]?0*+[0-9]{0,19}(?<=[0-9])");
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?[\\p{Nd}.]++(?:[eE][+-]?\\p{Nd}++)?");

  private final VariantReader reader;
  private final FloatingDigits floatingDigits;

  VariantNumbers(VariantReader reader, FloatingDigits floatingDigits) {
    this.floatingDigits = floatingDigits;
    this.reader = reader;
  }

  /** Casts to the integer type whose largest value is {@code max}, discarding any fraction. */
  boolean integer(int at, long max, LongVector vector, int row) {
    return switch (reader.kind(at)) {
      case LONG -> inRange(reader.getLong(at), max, vector, row);
      case BOOLEAN -> inRange(reader.getBoolean(at) ? 1 : 0, max, vector, row);
      case TIMESTAMP ->
          inRange(Math.floorDiv(reader.getLong(at), MICROS_PER_SECOND), max, vector, row);
      case DOUBLE, FLOAT -> truncated(reader.getDouble(at), max, vector, row);
      // Spark converts a decimal to an integer narrower than BIGINT by way of a double.
      case DECIMAL ->
          max == Long.MAX_VALUE
              ? inRange(reader.getDecimal(at).toBigInteger(), max, vector, row)
              : truncated(decimalAsDouble(at), max, vector, row);
      case STRING -> {
        String text = CastStrings.trimAll(reader.getString(at));
        yield INTEGER.matcher(text).matches() && inRange(new BigInteger(text), max, vector, row);
      }
      default -> false;
    };
  }

  /** Spark checks the range of INTEGER before it truncates to a narrower type. */
  private static boolean truncated(double value, long max, LongVector vector, int row) {
    long checked = Math.max(max, Integer.MAX_VALUE);
    return Math.floor(value) <= (double) checked
        && Math.ceil(value) >= (double) (-checked - 1)
        && inRange((long) value, max, vector, row);
  }

  private static boolean inRange(BigInteger value, long max, LongVector vector, int row) {
    return value.bitLength() < Long.SIZE && inRange(value.longValue(), max, vector, row);
  }

  private static boolean inRange(long value, long max, LongVector vector, int row) {
    if (value > max || value < -max - 1) {
      return false;
    }
    vector.set(row, value);
    return true;
  }

  /**
   * Casts to FLOAT or DOUBLE. Exact values are rounded to a FLOAT directly, because rounding twice
   * can give another result.
   */
  boolean floating(int at, boolean single, DoubleVector vector, int row) {
    double value;
    switch (reader.kind(at)) {
      case DOUBLE, FLOAT -> value = reader.getDouble(at);
      case BOOLEAN -> value = reader.getBoolean(at) ? 1 : 0;
      case TIMESTAMP -> value = reader.getLong(at) / (double) MICROS_PER_SECOND;
      case LONG -> {
        long exact = reader.getLong(at);
        value = single ? (double) (float) exact : (double) exact;
      }
      case DECIMAL -> value = single ? reader.getDecimal(at).floatValue() : decimalAsDouble(at);
      case STRING -> {
        Double parsed = parseFloating(reader.getString(at), single);
        if (parsed == null) {
          return false;
        }
        value = parsed;
      }
      default -> {
        return false;
      }
    }
    vector.values[row] = single ? (float) value : value;
    return true;
  }

  private double decimalAsDouble(int at) {
    if (reader.isCompact(at)) {
      long unscaled = reader.unscaled(at);
      if (-EXACT_DOUBLES < unscaled && unscaled < EXACT_DOUBLES) {
        // Both operands are exact, so the quotient is the double closest to the decimal.
        return (double) unscaled / (double) POWERS_OF_TEN[reader.scale(at)];
      }
    }
    return reader.getDecimal(at).doubleValue();
  }

  /** Returns null if the text is not a number. */
  private static Double parseFloating(String text, boolean single) {
    try {
      return single ? Float.parseFloat(text) : Double.parseDouble(text);
    } catch (NumberFormatException notJava) {
      return switch (text.trim().toLowerCase(Locale.ROOT)) {
        case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
        case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
        case "nan" -> Double.NaN;
        default -> null;
      };
    }
  }

  /** Casts to a decimal, rounding half up. */
  boolean decimal(int at, DataType.Decimal type, LongVector vector, int row) {
    VariantKind kind = reader.kind(at);
    if (kind == VariantKind.LONG || (kind == VariantKind.DECIMAL && reader.isCompact(at))) {
      long unscaled = kind == VariantKind.LONG ? reader.getLong(at) : reader.unscaled(at);
      int shift = type.scale() - (kind == VariantKind.LONG ? 0 : reader.scale(at));
      int digits = Math.min(type.precision(), POWERS_OF_TEN.length - 1) - shift;
      if (shift >= 0
          && digits >= 0
          && -POWERS_OF_TEN[digits] < unscaled
          && unscaled < POWERS_OF_TEN[digits]) {
        vector.set(row, unscaled * POWERS_OF_TEN[shift]);
        return true;
      }
    }
    BigDecimal exact = exact(at, type);
    // Rescaling a number with a large exponent would take unlimited time.
    long integerDigits = exact == null ? 0 : (long) exact.precision() - exact.scale();
    if (exact == null || integerDigits > DataType.DECIMAL_PRECISION_MAX) {
      return false;
    }
    BigDecimal rounded =
        (integerDigits < -DataType.DECIMAL_PRECISION_MAX ? BigDecimal.ZERO : exact)
            .setScale(type.scale(), RoundingMode.HALF_UP);
    if (rounded.precision() > type.precision()) {
      return false;
    }
    vector.setBig(row, rounded.unscaledValue());
    return true;
  }

  /** Returns null if the value is not a number, and may do so if it is too large for the type. */
  private BigDecimal exact(int at, DataType.Decimal type) {
    return switch (reader.kind(at)) {
      case LONG -> BigDecimal.valueOf(reader.getLong(at));
      case DECIMAL -> reader.getDecimal(at);
      case BOOLEAN -> reader.getBoolean(at) ? BigDecimal.ONE : BigDecimal.ZERO;
      case TIMESTAMP -> BigDecimal.valueOf(reader.getLong(at), 6);
      // A value that clearly overflows needs no digits, which this runtime may not know.
      case DOUBLE, FLOAT ->
          Math.abs(reader.getDouble(at)) < 2 * Math.pow(10, type.precision() - type.scale())
              ? floatingDigits.decimal(reader.getDouble(at))
              : null;
      case STRING -> parseDecimal(reader.getString(at).trim());
      default -> null;
    };
  }

  private static BigDecimal parseDecimal(String text) {
    if (!DECIMAL.matcher(text).matches()) {
      return null;
    }
    if (text.length() > DIGITS_MAX) {
      throw new UnsupportedVariantException(
          "A variant has a number with more than %d digits. Cast it to DOUBLE or STRING instead."
              .formatted(DIGITS_MAX));
    }
    try {
      return new BigDecimal(text);
    } catch (NumberFormatException notANumber) {
      return null;
    }
  }
}
