package io.arrowraft.sql.expression.runtime;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.error.Warnings;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * The conversions that use the valid start of a string, or a substitute, and report the rest. The
 * last argument of each is a severity of {@link Warnings}.
 */
public final class MySqlConversions {
  private static final Pattern NUMBER =
      Pattern.compile("\\s*+([+-]?+(?:\\d++\\.?+\\d*+|\\.\\d++))(?:[eE]([+-]?+\\d++))?+");
  private static final Pattern INTEGER = Pattern.compile("\\s*+([+-]?+)(?=\\d)0*+(\\d*+)");
  private static final Pattern DATE =
      Pattern.compile(
          "\\s*+\\d{2,4}+[-/.]\\d\\d?+[-/.]\\d\\d?+(?:[ T]++\\d\\d?+(?::\\d\\d?+){0,2}+(?:\\.\\d++)?+)?+");
  private static final Pattern TIME =
      Pattern.compile("\\s*+(-?+)(\\d++)(?::[0-5]?\\d){1,2}+(?:\\.\\d++)?+");

  /**
   * Longer numbers are parsed as doubles, because the cost of {@link BigDecimal} grows with them.
   */
  private static final int EXACT_LENGTH_MAX = 100;

  private static final int LONG_DIGITS = 18;
  private static final int UNSIGNED_DIGITS = 20;
  private static final BigDecimal LONG_MIN = BigDecimal.valueOf(Long.MIN_VALUE);
  private static final BigDecimal LONG_MAX = BigDecimal.valueOf(Long.MAX_VALUE);
  private static final BigDecimal UNSIGNED_MAX = new BigDecimal(Long.toUnsignedString(-1));

  private MySqlConversions() {}

  private static void truncated(String type, Object value, int severity) {
    Warnings.report(
        severity,
        SqlError.TRUNCATED_VALUE,
        "Truncated incorrect "
            + type
            + " value: '"
            + MySqlStrings.excerpt(UTF8String.fromString(value.toString()))
            + "'");
  }

  /** Returns the number at the start of a string, or 0. */
  static BigDecimal prefix(UTF8String value, String type, int severity) {
    String text = value.toString();
    Matcher match = NUMBER.matcher(text);
    boolean found = match.lookingAt();
    boolean valid =
        found ? text.substring(match.end()).isBlank() : text.isBlank() && type.equals("DOUBLE");
    BigDecimal number = BigDecimal.ZERO;
    if (found && match.end() <= EXACT_LENGTH_MAX && match.group(2) == null) {
      number = new BigDecimal(match.group(1));
    } else if (found) {
      double rounded = Double.parseDouble(match.group());
      valid &= Double.isFinite(rounded);
      number = BigDecimal.valueOf(Math.max(-Double.MAX_VALUE, Math.min(Double.MAX_VALUE, rounded)));
    }
    if (!valid) {
      truncated(type, text, severity);
    }
    return number;
  }

  public static double toDouble(UTF8String text, int severity) {
    return prefix(text, "DOUBLE", severity).doubleValue();
  }

  public static Decimal toDecimal(UTF8String text, int precision, int scale, int severity) {
    BigDecimal number = prefix(text, "DECIMAL", severity).setScale(scale, RoundingMode.HALF_UP);
    BigDecimal largest = largest(precision, scale);
    if (number.abs().compareTo(largest) > 0) {
      Warnings.report(
          severity,
          SqlError.OUT_OF_RANGE,
          "The value '%s' is out of range for DECIMAL(%d, %d)."
              .formatted(MySqlStrings.excerpt(text), precision, scale));
    }
    return Decimal.apply(number.min(largest).max(largest.negate()), precision, scale);
  }

  static BigDecimal largest(int precision, int scale) {
    return new BigDecimal(BigInteger.TEN.pow(precision).subtract(BigInteger.ONE), scale);
  }

  /** Returns the 64 bits of the signed or unsigned integer at the start of a string. */
  public static long toBits(UTF8String value, int severity) {
    String text = value.toString();
    Matcher match = INTEGER.matcher(text);
    boolean found = match.lookingAt();
    String digits =
        found
            ? match.group(1)
                + "0"
                + match
                    .group(2)
                    .substring(0, Math.min(match.group(2).length(), UNSIGNED_DIGITS + 1))
            : "0";
    BigDecimal number = new BigDecimal(digits);
    BigDecimal clamped = number.max(LONG_MIN).min(UNSIGNED_MAX);
    if (!found || !text.substring(match.end()).isBlank() || clamped.compareTo(number) != 0) {
      truncated("INTEGER", text, severity);
    }
    return clamped.longValue();
  }

  /** Returns the 64 bits of the nearest signed or unsigned integer. */
  public static long nearestBits(Decimal value, boolean unsigned, int severity) {
    BigDecimal number = value.toJavaBigDecimal().setScale(0, RoundingMode.HALF_UP);
    BigDecimal clamped = number.max(LONG_MIN).min(unsigned ? UNSIGNED_MAX : LONG_MAX);
    if (clamped.compareTo(number) != 0) {
      truncated("DECIMAL", number, severity);
    }
    return clamped.longValue();
  }

  /** Returns the nearest BIGINT. */
  public static long nearestLong(double value) {
    return (long) Math.rint(value);
  }

  /**
   * Converts a string to an integer that can replace it in a comparison with an integer column.
   *
   * @param direction -1 to round down, 1 to round up, or 0 for an equality. If no integer is equal,
   *     the result is the smallest BIGINT
   */
  public static long comparedInteger(UTF8String text, int direction, int severity) {
    long digits = digits(text);
    return digits >= 0
        ? digits
        : compared(text, direction, LONG_MIN, LONG_MAX, severity).longValue();
  }

  /** Returns the sign of a string's number minus its {@link #comparedInteger}. */
  public static int comparedRest(UTF8String text, int direction) {
    return digits(text) >= 0
        ? 0
        : prefix(text, "DOUBLE", Warnings.IGNORE)
            .compareTo(compared(text, direction, LONG_MIN, LONG_MAX, Warnings.IGNORE));
  }

  /** Returns the value of a short string of digits, and -1 for any other. */
  private static long digits(UTF8String text) {
    long digits = 0;
    int length = text.numBytes();
    int at = 0;
    for (;
        at < Math.min(length, LONG_DIGITS) && text.getByte(at) >= '0' && text.getByte(at) <= '9';
        at++) {
      digits = digits * 10 + text.getByte(at) - '0';
    }
    return at == length ? digits : -1;
  }

  /** Like {@link #comparedInteger}, for a column that has fewer digits than the result. */
  public static Decimal comparedDecimal(
      UTF8String text, int direction, int precision, int scale, int severity) {
    BigDecimal largest = largest(precision, scale);
    return Decimal.apply(
        compared(text, direction, largest.negate(), largest, severity), precision, scale);
  }

  private static BigDecimal compared(
      UTF8String text, int direction, BigDecimal min, BigDecimal max, int severity) {
    BigDecimal exact = prefix(text, "DOUBLE", severity);
    BigDecimal nearest =
        exact
            .setScale(max.scale(), direction > 0 ? RoundingMode.CEILING : RoundingMode.FLOOR)
            .max(min)
            .min(max);
    return direction == 0 && nearest.compareTo(exact) != 0 ? min : nearest;
  }

  /** Reads a date or time such as {@code 2024-01-31 10:00:00.5} as 20240131100000.5. */
  public static Decimal temporalNumber(UTF8String text, int precision, int scale) {
    String plain = text.toString();
    String digits = plain.replace("-", "").replace(":", "").replace(" ", "");
    return Decimal.apply(
        new BigDecimal(plain.startsWith("-") ? "-" + digits : digits)
            .setScale(scale, RoundingMode.HALF_UP),
        precision,
        scale);
  }

  /** Applies a parser of dates to a string, or else to its start. Returns null if both fail. */
  private static <T> T parsed(UTF8String text, Function<UTF8String, T> parser, int severity) {
    try {
      return parser.apply(text);
    } catch (SqlException invalid) {
      Warnings.report(severity, invalid.error(), invalid.getMessage());
      Matcher start = DATE.matcher(text.toString());
      return start.lookingAt() && start.end() < text.numBytes()
          ? parsed(UTF8String.fromString(start.group()), parser, Warnings.IGNORE)
          : null;
    }
  }

  /**
   * Converts to a DATETIME or a TIMESTAMP.
   *
   * @param instant whether the result is a TIMESTAMP
   */
  public static Long toDatetime(UTF8String text, UTF8String zone, boolean instant, int severity) {
    return parsed(
        text,
        date ->
            instant
                ? MySqlDateText.parseInstant(date, zone)
                : MySqlDateText.parseDatetime(date, zone),
        severity);
  }

  /** Converts the text of a constant that is compared with a date. An invalid one always fails. */
  public static long comparedDatetime(
      UTF8String text, UTF8String zone, boolean instant, int severity) {
    Long datetime = toDatetime(isZeroDigit(text) ? text.repeat(8) : text, zone, instant, severity);
    if (datetime == null) {
      throw invalidComparedDatetime(text);
    }
    return datetime;
  }

  /** Like {@link #comparedDatetime}, but rejects '0': only the number 0 is the zero date. */
  public static long comparedDatetimeString(
      UTF8String text, UTF8String zone, boolean instant, int severity) {
    if (isZeroDigit(text)) {
      throw invalidComparedDatetime(text);
    }
    return comparedDatetime(text, zone, instant, severity);
  }

  private static boolean isZeroDigit(UTF8String text) {
    return text.numBytes() == 1 && text.getByte(0) == '0';
  }

  private static SqlException invalidComparedDatetime(UTF8String text) {
    return SqlError.INVALID_COMPARED_DATE.exception(
        "Incorrect DATETIME value: '%s'. Use a valid date in the form YYYY-MM-DD [hh:mm:ss].",
        MySqlStrings.excerpt(text));
  }

  public static UTF8String shiftText(
      UTF8String text, int months, long micros, boolean wholeDays, UTF8String zone, int severity) {
    return parsed(
        text, date -> MySqlDateText.shiftText(date, months, micros, wholeDays, zone), severity);
  }

  public static Long difference(UTF8String end, UTF8String start, int severity) {
    return parsed(end, time -> MySqlDateText.difference(time, start), severity);
  }

  /** Implements {@code ADDTIME} for a string, which has a time and may have a date. */
  public static UTF8String addTime(UTF8String text, long time, UTF8String zone, int severity) {
    if (MySqlDateText.startsWithDate(text)) {
      return shiftText(text, 0, time, false, zone, severity);
    }
    Long start = toTime(text, severity);
    return start == null ? null : MySqlDateText.timeText(clampTime(start + time, severity), 0);
  }

  public static Long toTime(UTF8String text, int severity) {
    Long time = parsed(text, MySqlDateText::parseTime, severity);
    if (time != null) {
      return time;
    }
    Matcher start = TIME.matcher(text.toString());
    if (!start.lookingAt()) {
      return null;
    } else if (Double.parseDouble(start.group(2)) * MySqlDates.HOUR > MySqlDates.TIME_MAX) {
      return start.group(1).isEmpty() ? MySqlDates.TIME_MAX : -MySqlDates.TIME_MAX;
    }
    return parsed(UTF8String.fromString(start.group()), MySqlDateText::parseTime, Warnings.IGNORE);
  }

  public static long clampTime(long time, int severity) {
    long clamped = Math.max(-MySqlDates.TIME_MAX, Math.min(MySqlDates.TIME_MAX, time));
    if (clamped != time) {
      truncated("time", MySqlDateText.timeText(time, 0), severity);
    }
    return clamped;
  }
}
