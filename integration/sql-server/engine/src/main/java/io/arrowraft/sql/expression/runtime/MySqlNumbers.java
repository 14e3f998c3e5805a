package io.arrowraft.sql.expression.runtime;

import com.fasterxml.jackson.core.io.NumberOutput;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.table.variant.VariantPrinter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.unsafe.types.UTF8String;

/** Parses, formats and rounds numbers as MySQL does. */
public final class MySqlNumbers {
  /** Limits lengths and exponents, because the cost of {@link BigDecimal} grows with both. */
  private static final int DIGITS_MAX = 400;

  private static final int FORMAT_SCALE_MAX = 30;
  private static final long RANDOM_MODULUS = 0x3FFF_FFFF;
  private static final MathContext FLOAT_DIGITS = new MathContext(6, RoundingMode.HALF_EVEN);

  private MySqlNumbers() {}

  private static BigDecimal parse(UTF8String text) {
    BigDecimal number = tryParse(text);
    if (number == null) {
      throw SqlError.INVALID_VALUE.exception(
          "The string '%s' is not a number. Correct it, or compare it with a string.",
          MySqlStrings.excerpt(text));
    }
    return number;
  }

  private static BigDecimal tryParse(UTF8String text) {
    if (text.numBytes() > DIGITS_MAX || !text.isFullAscii()) {
      return null;
    }
    try {
      BigDecimal number = new BigDecimal(text.toString().strip());
      return Math.abs((long) number.scale()) <= DIGITS_MAX ? number : null;
    } catch (NumberFormatException invalid) {
      return null;
    }
  }

  public static long parseRounded(UTF8String text) {
    return toLong(parse(text).setScale(0, RoundingMode.HALF_UP));
  }

  public static long parseExactInteger(UTF8String text) {
    BigDecimal number = parse(text);
    if (number.scale() > 0 && number.stripTrailingZeros().scale() > 0) {
      throw SqlError.INVALID_VALUE.exception(
          "The string '%s' is compared with an integer, but has a fraction. Omit the quotes.",
          text);
    }
    return toLong(number);
  }

  static long toLong(BigDecimal integer) {
    try {
      return integer.longValueExact();
    } catch (ArithmeticException overflow) {
      throw outOfRange(integer, "BIGINT");
    }
  }

  private static SqlException outOfRange(Object value, String type) {
    return SqlError.OUT_OF_RANGE.exception("The value %s is out of range for %s.", value, type);
  }

  /** A BOOLEAN column holds only 0 and 1, whereas MySQL's TINYINT(1) holds any byte. */
  public static boolean parseBoolean(UTF8String text) {
    String word = text.toString();
    if (word.equals("1") || word.equalsIgnoreCase("true")) {
      return true;
    } else if (word.equals("0") || word.equalsIgnoreCase("false")) {
      return false;
    }
    long number = parseRounded(text);
    if (number != 0 && number != 1) {
      throw outOfRange(word, "BOOLEAN, which holds 0 or 1");
    }
    return number == 1;
  }

  /**
   * Reads {@code 0x0100} as 256. Unless {@code certain}, the bytes can also come from a binary
   * string.
   */
  public static long hexadecimalLiteral(byte[] bytes, boolean certain) {
    if (bytes.length > Long.BYTES || (!certain && tryParse(UTF8String.fromBytes(bytes)) != null)) {
      throw SqlError.INVALID_VALUE.exception(
          "The binary string 0x%s is too long or ambiguous as a number. Write it in decimal.",
          HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 2 * Long.BYTES)));
    }
    return new BigInteger(1, bytes).longValue();
  }

  public static long shiftLeft(long bits, long count) {
    return count < 0 || count >= Long.SIZE ? 0 : bits << count;
  }

  public static long shiftRight(long bits, long count) {
    return count < 0 || count >= Long.SIZE ? 0 : bits >>> count;
  }

  public static double finite(double value) {
    if (!Double.isFinite(value)) {
      throw MySqlOperators.overflow(value, "DOUBLE");
    }
    return value;
  }

  public static float toFloat(double value) {
    if (Double.isFinite(value) && Math.abs(value) > Float.MAX_VALUE) {
      throw outOfRange(value, "FLOAT");
    }
    return (float) value;
  }

  /**
   * Returns an element of the sequence of {@code RAND(seed)}. A step maps the state (a, b, 1) to
   * (3a + b, 3a + 2b + 33, 1), so a power of its matrix computes any element without a state.
   */
  public static double random(long seed, long position) {
    long[] state = {
      ((seed * 0x10001 + 55_555_555) & 0xFFFF_FFFFL) % RANDOM_MODULUS,
      ((seed * 0x10000001) & 0xFFFF_FFFFL) % RANDOM_MODULUS,
      1
    };
    long[][] columns = {{3, 3, 0}, {1, 2, 0}, {0, 33, 1}};
    for (long steps = position + 1; steps > 0; steps >>= 1) {
      state = (steps & 1) == 0 ? state : times(columns, state);
      columns =
          new long[][] {
            times(columns, columns[0]), times(columns, columns[1]), times(columns, columns[2])
          };
    }
    return (double) state[0] / RANDOM_MODULUS;
  }

  private static long[] times(long[][] columns, long[] vector) {
    long[] product = new long[vector.length];
    Arrays.setAll(
        product,
        i ->
            (columns[0][i] * vector[0] + columns[1][i] * vector[1] + columns[2][i] * vector[2])
                % RANDOM_MODULUS);
    return product;
  }

  public static double ceil(double value) {
    return Math.ceil(value);
  }

  public static double floor(double value) {
    return Math.floor(value);
  }

  public static Double log(double base, double value) {
    return base <= 0 || base == 1 || value <= 0 ? null : Math.log(value) / Math.log(base);
  }

  /** Rounds half to even, or truncates, in binary arithmetic. */
  public static double roundDouble(double value, long digits, boolean round) {
    double factor = Math.pow(10, Math.abs((double) digits));
    double scaled = digits < 0 ? value / factor : value * factor;
    if (!Double.isFinite(scaled) || Double.isInfinite(factor)) {
      return digits < 0 ? 0 : value;
    }
    double integer =
        round ? Math.rint(scaled) : scaled < 0 ? Math.ceil(scaled) : Math.floor(scaled);
    return digits < 0 ? integer * factor : integer / factor;
  }

  /** Rounds half up, or truncates. The result has the given precision and scale. */
  public static Decimal roundDecimal(
      Decimal value, long digits, boolean round, int precision, int scale) {
    BigDecimal result =
        value
            .toJavaBigDecimal()
            .setScale(
                (int) Math.max(-DIGITS_MAX, Math.min(scale, digits)),
                round ? RoundingMode.HALF_UP : RoundingMode.DOWN);
    return Decimal.apply(result.setScale(scale), precision, scale);
  }

  public static UTF8String doubleText(double value) {
    return UTF8String.fromString(
        Double.isFinite(value)
            ? VariantPrinter.mysqlNumber(shortest(value))
            : Double.toString(value));
  }

  public static UTF8String floatText(float value) {
    return UTF8String.fromString(
        Float.isFinite(value)
            ? VariantPrinter.mysqlNumber(new BigDecimal(value, FLOAT_DIGITS))
            : Float.toString(value));
  }

  /** Before Java 19, {@link Double#toString} sometimes returns more digits than necessary. */
  private static BigDecimal shortest(double value) {
    return new BigDecimal(NumberOutput.toString(value, true));
  }

  public static UTF8String formatDouble(double value, long digits) {
    int scale = formatScale(digits);
    return format(shortest(roundDouble(finite(value), scale, true)), scale);
  }

  public static UTF8String formatDecimal(UTF8String value, long digits) {
    return format(parse(value), formatScale(digits));
  }

  private static int formatScale(long digits) {
    return (int) Math.max(0, Math.min(FORMAT_SCALE_MAX, digits));
  }

  private static UTF8String format(BigDecimal value, int scale) {
    BigDecimal rounded = value.setScale(scale, RoundingMode.HALF_UP);
    return UTF8String.fromString(String.format(Locale.US, "%,." + scale + "f", rounded));
  }

  /** Implements {@code CONV}. A negative radix means that the number is signed. */
  public static UTF8String convertRadix(UTF8String digits, long from, long to) {
    if (digits.numBytes() == 0 || !isRadix(from) || !isRadix(to)) {
      return null;
    }
    String text = digits.toString().strip();
    int radix = (int) Math.abs(from);
    long bits;
    try {
      bits =
          from < 0 || text.startsWith("-")
              ? Long.parseLong(text, radix)
              : Long.parseUnsignedLong(text, radix);
    } catch (NumberFormatException invalid) {
      throw SqlError.INVALID_VALUE.exception(
          "'%s' is not a 64-bit integer in base %d.", MySqlStrings.excerpt(digits), radix);
    }
    String result = to < 0 ? Long.toString(bits, (int) -to) : Long.toUnsignedString(bits, (int) to);
    return UTF8String.fromString(result.toUpperCase(Locale.ROOT));
  }

  private static boolean isRadix(long radix) {
    return Math.abs(radix) >= Character.MIN_RADIX && Math.abs(radix) <= Character.MAX_RADIX;
  }
}
