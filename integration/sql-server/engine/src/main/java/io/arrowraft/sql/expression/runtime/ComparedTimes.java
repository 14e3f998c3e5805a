package io.arrowraft.sql.expression.runtime;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.error.Warnings;
import io.arrowraft.table.ZeroDates;
import java.time.DateTimeException;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.unsafe.types.UTF8String;

/** Converts the strings that are compared with a time, a date or a year. No result is NULL. */
public final class ComparedTimes {
  /** MySQL reads more forms than {@link MySqlDateText}, such as ':30' and '2024/1/2 9.30'. */
  private static final Pattern POSSIBLE_TIME = Pattern.compile("\\s*+(-?+[:.]|(\\d++\\D++){3})\\d");

  private static final Pattern ZERO = Pattern.compile("\\s*+0++\\s*+");
  private static final int YEAR_DIGITS = 4;
  private static final int CLOCK_TIME_LENGTH_MAX = 32;
  private static final UTF8String COLON = UTF8String.fromString(":");

  private ComparedTimes() {}

  public static boolean isTime(UTF8String text) {
    return parse(text).isPresent();
  }

  /** Returns the time with some fractional digits, or a substitute if it is invalid. */
  public static long timeOr(UTF8String text, int digits, long substitute, int severity) {
    OptionalLong time = parse(text);
    if (time.isPresent()) {
      return MySqlDates.roundTime(time.getAsLong(), digits);
    } else if (POSSIBLE_TIME.matcher(text.toString()).lookingAt()) {
      throw invalid(text);
    } else if (!text.toString().isBlank()) {
      Warnings.report(severity, SqlError.INVALID_DATETIME, invalid(text).getMessage());
    }
    return substitute;
  }

  /** Converts a bound of {@code BETWEEN}, in which an empty string is midnight. */
  public static long timeBound(UTF8String text, int digits) {
    return text.toString().isBlank()
        ? 0
        : MySqlDates.roundTime(parse(text).orElseThrow(() -> invalid(text)), digits);
  }

  /**
   * A fast test for a string such as '9:00' or '2024-01-01 09:00:00', which may still be invalid.
   */
  public static boolean resemblesClockTime(UTF8String text) {
    return text.numBytes() > 0
        && text.numBytes() <= CLOCK_TIME_LENGTH_MAX
        && (Character.isDigit(text.getByte(0)) || text.getByte(0) == '-')
        && text.contains(COLON);
  }

  /**
   * Rejects a time such as '90000'. For such a string, a plan does not record whether it is a
   * literal or an argument, which MySQL compares differently.
   */
  public static UTF8String requireClockForm(UTF8String text) {
    return resemblesClockTime(text) ? text : requireShownForm(text, 0);
  }

  /** Rejects a valid time unless it is written as a {@code TIME(digits)} is shown. */
  public static UTF8String requireShownForm(UTF8String text, int digits) {
    OptionalLong time = parse(text);
    UTF8String shown = time.isPresent() ? MySqlDateText.timeText(time.getAsLong(), digits) : text;
    if (!shown.equals(text)) {
      throw SqlError.INVALID_COMPARED_DATE.exception(
          "Ambiguous TIME value: '%s' could be compared as a time or as a string. Write '%s', or use CAST(... AS TIME).",
          MySqlStrings.excerpt(text), shown);
    }
    return text;
  }

  /** Returns true, or rejects a list of strings of which only some are valid times. */
  public static boolean requireAllOrNoTimes(ArrayData strings) {
    boolean hasTime = false;
    UTF8String invalid = null;
    for (int i = 0; i < strings.numElements(); i++) {
      if (strings.isNullAt(i)) {
        continue;
      }
      if (isTime(strings.getUTF8String(i))) {
        hasTime = true;
      } else {
        invalid = strings.getUTF8String(i);
      }
    }
    if (hasTime && invalid != null) {
      throw invalid(invalid);
    }
    return true;
  }

  private static OptionalLong parse(UTF8String text) {
    try {
      long time = MySqlDateText.scanTime(text);
      return Math.abs(time) <= MySqlDates.TIME_MAX ? OptionalLong.of(time) : OptionalLong.empty();
    } catch (DateTimeException invalid) {
      return OptionalLong.empty();
    }
  }

  private static SqlException invalid(UTF8String text) {
    return SqlError.INVALID_COMPARED_DATE.exception(
        "Incorrect TIME value: '%s'. Use the form hh:mm:ss.", MySqlStrings.excerpt(text));
  }

  /** Like {@link MySqlConversions#toDatetime}, but an invalid string is the zero date. */
  public static long datetimeOrZero(
      UTF8String text, UTF8String zone, boolean instant, int severity) {
    return Objects.requireNonNullElse(
        MySqlConversions.toDatetime(text, zone, instant, severity), ZeroDates.MICROS);
  }

  /** Returns whether a string stands for the year 2000, as '0' and '00' do, but not '0000'. */
  public static boolean isShortZero(UTF8String text) {
    return text.numBytes() != YEAR_DIGITS && ZERO.matcher(text.toString()).matches();
  }
}
