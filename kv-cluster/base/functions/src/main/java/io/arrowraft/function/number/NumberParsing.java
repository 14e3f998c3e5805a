package io.arrowraft.function.number;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Severity;
import io.arrowraft.function.Text;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * MySQL's conversions from strings to numbers. Those with a {@link Severity} use the valid start of
 * the string and report the rest, so {@code '12 apples'} is 12. The others fail.
 */
public final class NumberParsing {
  public static final BigDecimal LONG_MIN = BigDecimal.valueOf(Long.MIN_VALUE);
  public static final BigDecimal LONG_MAX = BigDecimal.valueOf(Long.MAX_VALUE);
  public static final BigDecimal UNSIGNED_MAX = new BigDecimal(Long.toUnsignedString(-1));

  private static final Pattern NUMBER =
      Pattern.compile("\\s*+([+-]?+(?:\\d++\\.?+\\d*+|\\.\\d++))([eE][+-]?+\\d++)?+\\s*+");

  /** Further digits cannot change the result, which is limited to 64 bits. */
  private static final Pattern INTEGER =
      Pattern.compile("\\s*+([+-]?+)(?=\\d)0*+(\\d{0,21}+)\\s*+");

  private static final Pattern BLANK = Pattern.compile("\\s*+");

  /** Longer prefixes are parsed as doubles, because the cost of a decimal grows with its length. */
  private static final int EXACT_LENGTH_MAX = 100;

  /** Limits the length and the exponent of a string that must be a number as a whole. */
  private static final int DIGITS_MAX = 400;

  private NumberParsing() {}

  /** Returns the DOUBLE at the start of a string, or 0. */
  @Scalar(value = "mysql.to_double", sql = Scalar.IMPLICIT, canWarn = true)
  public static double toDouble(CallContext context, Text text, Severity severity) {
    return prefix(context, text, DataType.Kind.DOUBLE, severity).doubleValue();
  }

  /** Returns the DECIMAL at the start of a string, limited to the range of the result type. */
  @Scalar(value = "mysql.to_decimal", sql = Scalar.IMPLICIT, canWarn = true)
  public static BigDecimal toDecimal(CallContext context, Text text, Severity severity) {
    DataType.Decimal type = (DataType.Decimal) context.resultType();
    BigDecimal number =
        prefix(context, text, DataType.Kind.DECIMAL, severity)
            .setScale(type.scale(), RoundingMode.HALF_UP);
    if (number.precision() <= type.precision()) {
      return number;
    }
    context.report(
        severity,
        EvaluationError.OUT_OF_RANGE,
        "The value '%s' is out of range for DECIMAL(%s, %s)."
            .formatted(text.excerpt(), type.precision(), type.scale()));
    return MySqlDecimals.clamped(number, type);
  }

  /** Returns the 64 bits of the signed or unsigned integer at the start of a string. */
  @Scalar(value = "mysql.to_integer", sql = Scalar.IMPLICIT, canWarn = true)
  public static long toInteger(CallContext context, Text text, Severity severity) {
    BigDecimal plain = parseShort(text);
    if (plain != null && plain.scale() == 0) {
      return plain.longValue();
    }
    Matcher match = INTEGER.matcher(text.toString());
    boolean found = match.lookingAt();
    BigDecimal number = new BigDecimal(found ? match.group(1) + "0" + match.group(2) : "0");
    BigDecimal clamped = number.max(LONG_MIN).min(UNSIGNED_MAX);
    if (!found || match.end() < text.length() || clamped.compareTo(number) != 0) {
      reportTruncated(context, text, DataType.Kind.INTEGER, severity);
    }
    return clamped.longValue();
  }

  /**
   * Returns the number at the start of a string, or 0.
   *
   * @param target DOUBLE, for which a blank string is valid, or DECIMAL
   */
  public static BigDecimal prefix(
      CallContext context, Text text, DataType.Kind target, Severity severity) {
    BigDecimal number = parseShort(text);
    if (number != null) {
      return number;
    }
    Matcher match = NUMBER.matcher(text.toString());
    boolean valid;
    if (!match.lookingAt()) {
      number = BigDecimal.ZERO;
      valid = target == DataType.Kind.DOUBLE && BLANK.matcher(text.toString()).matches();
    } else if (match.end(1) <= EXACT_LENGTH_MAX && match.group(2) == null) {
      number = new BigDecimal(match.group(1));
      valid = match.end() == text.length();
    } else {
      double rounded = Double.parseDouble(match.group());
      number =
          NumberText.shortest(Math.max(-Double.MAX_VALUE, Math.min(Double.MAX_VALUE, rounded)));
      valid = match.end() == text.length() && Double.isFinite(rounded);
    }
    if (!valid) {
      reportTruncated(context, text, target, severity);
    }
    return number;
  }

  /** Parses the usual forms, such as {@code 7} and {@code -12.50}. Returns null for any other. */
  private static @Nullable BigDecimal parseShort(Text text) {
    int length = text.length();
    int start = length > 0 && text.at(0) == '-' ? 1 : 0;
    if (length == start || length > Int128.LONG_DIGITS) {
      return null;
    }
    long unscaled = 0;
    int scale = 0;
    for (int at = start; at < length; at++) {
      byte next = text.at(at);
      if (next >= '0' && next <= '9') {
        unscaled = 10 * unscaled + next - '0';
      } else if (next == '.' && scale == 0 && at < length - 1) {
        scale = length - 1 - at;
      } else {
        return null;
      }
    }
    return BigDecimal.valueOf(start == 0 ? unscaled : -unscaled, scale);
  }

  /** Reports that only a part of a value was used. */
  public static void reportTruncated(
      CallContext context, Text value, DataType.Kind type, Severity severity) {
    context.report(
        severity,
        EvaluationError.TRUNCATED_VALUE,
        "Truncated incorrect " + type + " value: '" + value.excerpt() + "'");
  }

  /** Rounds a string that must be a number to a BIGINT. */
  @Scalar(value = "mysql.parse_integer", sql = Scalar.IMPLICIT, canFail = true)
  public static long parseRounded(Text text) {
    return toLong(parse(text).setScale(0, RoundingMode.HALF_UP));
  }

  /** Converts a string to a BOOLEAN, which unlike MySQL's TINYINT(1) holds only 0 and 1. */
  @Scalar(value = "mysql.parse_boolean", sql = Scalar.IMPLICIT, canFail = true)
  public static boolean parseBoolean(Text text) {
    String word = text.toString();
    if (word.equalsIgnoreCase("true") || word.equalsIgnoreCase("false")) {
      return word.equalsIgnoreCase("true");
    }
    long number = parseRounded(text);
    if (number != 0 && number != 1) {
      throw outOfRange(word, "BOOLEAN, which holds 0 or 1");
    }
    return number == 1;
  }

  /**
   * Reads a literal such as {@code 0x0100} as the number 256.
   *
   * @param certain false if the bytes can also come from a binary string
   */
  @Scalar(value = "mysql.hexadecimal_literal", sql = Scalar.IMPLICIT, canFail = true)
  public static long hexadecimalLiteral(byte[] bytes, boolean certain) {
    if (bytes.length > Long.BYTES || (!certain && tryParse(Text.wrap(bytes)) != null)) {
      throw EvaluationError.INVALID_VALUE.exception(
          "The binary string 0x%s is too long or ambiguous as a number. Write it in decimal.",
          HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 2 * Long.BYTES)));
    }
    return new BigInteger(1, bytes).longValue();
  }

  /** Parses a string, and fails unless it is a number as a whole. */
  public static BigDecimal parse(Text text) {
    BigDecimal number = tryParse(text);
    if (number == null) {
      throw EvaluationError.INVALID_VALUE.exception(
          "The string '%s' is not a number. Correct it, or compare it with a string.",
          text.excerpt());
    }
    return number;
  }

  static @Nullable BigDecimal tryParse(Text text) {
    if (text.length() > DIGITS_MAX || !text.isAscii()) {
      return null;
    }
    try {
      BigDecimal number = new BigDecimal(text.toString().strip());
      return Math.abs((long) number.scale()) <= DIGITS_MAX ? number : null;
    } catch (NumberFormatException invalid) {
      return null;
    }
  }

  /** Converts an integer, and fails unless it is a BIGINT. */
  public static long toLong(BigDecimal integer) {
    if (integer.compareTo(LONG_MIN) < 0 || integer.compareTo(LONG_MAX) > 0) {
      throw outOfRange(integer, "BIGINT");
    }
    return integer.longValue();
  }

  /** Returns the error for a value that a conversion's target type cannot hold. */
  public static EvaluationException outOfRange(Object value, String type) {
    return EvaluationError.OUT_OF_RANGE.exception(
        "The value %s is out of range for %s.", value, type);
  }
}
