package io.arrowraft.sql.expression.runtime;

import static io.arrowraft.sql.expression.runtime.DateScanner.require;
import static io.arrowraft.sql.expression.runtime.MySqlDateText.pad;
import static io.arrowraft.sql.expression.runtime.MySqlDates.DAY;
import static io.arrowraft.sql.expression.runtime.MySqlDates.HOUR;
import static io.arrowraft.sql.expression.runtime.MySqlDates.MINUTE;
import static io.arrowraft.sql.expression.runtime.MySqlDates.SECOND;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.ZeroDates;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.List;
import java.util.Locale;
import org.apache.spark.unsafe.types.UTF8String;

/** The patterns of {@code DATE_FORMAT} and {@code STR_TO_DATE}, such as {@code %Y-%m-%d}. */
public final class MySqlDatePatterns {
  private static final String DATE_SPECIFIERS = "abcDdejMmUuVvWwXxYy";
  private static final String TIME_SPECIFIERS = "fHhIiklprSsT";
  private static final List<String> MONTHS =
      List.of(
          "January February March April May June July August September October November December"
              .split(" ", -1));
  private static final List<String> WEEKDAYS =
      List.of("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday");

  private MySqlDatePatterns() {}

  /** Implements {@code GET_FORMAT}. */
  public static UTF8String named(UTF8String type, UTF8String standard) {
    List<String> patterns =
        switch (standard.toString().toUpperCase(Locale.ROOT)) {
          case "USA" -> List.of("%m.%d.%Y", "%h:%i:%s %p", "%Y-%m-%d %H.%i.%s");
          case "JIS", "ISO" -> List.of("%Y-%m-%d", "%H:%i:%s", "%Y-%m-%d %H:%i:%s");
          case "EUR" -> List.of("%d.%m.%Y", "%H.%i.%s", "%Y-%m-%d %H.%i.%s");
          case "INTERNAL" -> List.of("%Y%m%d", "%H%i%s", "%Y%m%d%H%i%s");
          default -> null;
        };
    int position = List.of("DATE", "TIME").indexOf(type.toString());
    return patterns == null
        ? null
        : UTF8String.fromString(patterns.get(position < 0 ? 2 : position));
  }

  public static boolean hasDate(String pattern) {
    return hasAny(pattern, DATE_SPECIFIERS);
  }

  public static boolean hasTime(String pattern) {
    return hasAny(pattern, TIME_SPECIFIERS);
  }

  private static boolean hasAny(String pattern, String specifiers) {
    for (int i = 0; i + 1 < pattern.length(); i++) {
      if (pattern.charAt(i) == '%' && specifiers.indexOf(pattern.charAt(++i)) >= 0) {
        return true;
      }
    }
    return false;
  }

  public static UTF8String format(long datetime, UTF8String pattern) {
    StringBuilder out = new StringBuilder();
    LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(datetime, DAY));
    if (date.equals(ZeroDates.DATE) && hasAny(pattern.toString(), "abMWw")) {
      return null;
    }
    append(out, pattern.toString(), date, MySqlDates.timeOfDay(datetime));
    return out.isEmpty() ? null : UTF8String.fromString(out.toString());
  }

  public static UTF8String formatTime(long time, UTF8String pattern) {
    if (hasDate(pattern.toString())) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The pattern '%s' of TIME_FORMAT contains a part of a date. Use DATE_FORMAT.", pattern);
    }
    StringBuilder out = new StringBuilder(time < 0 ? "-" : "");
    append(out, pattern.toString(), LocalDate.EPOCH, Math.abs(time));
    return pattern.numBytes() == 0 ? null : UTF8String.fromString(out.toString());
  }

  private static void append(StringBuilder out, String pattern, LocalDate date, long time) {
    for (int i = 0; i < pattern.length(); i++) {
      if (pattern.charAt(i) != '%' || i + 1 == pattern.length()) {
        out.append(pattern.charAt(i));
        continue;
      }
      char specifier = pattern.charAt(++i);
      long hour12 = (time / HOUR + 11) % 12 + 1;
      switch (specifier) {
        case 'f' -> pad(out, time % SECOND, MySqlDates.FRACTION_DIGITS);
        case 'H' -> pad(out, time / HOUR, 2);
        case 'k' -> out.append(time / HOUR);
        case 'h', 'I' -> pad(out, hour12, 2);
        case 'l' -> out.append(hour12);
        case 'i' -> pad(out, time % HOUR / MINUTE, 2);
        case 'S', 's' -> pad(out, time % MINUTE / SECOND, 2);
        case 'p' -> out.append(time % DAY < 12 * HOUR ? "AM" : "PM");
        case 'r' -> append(out, "%h:%i:%s %p", date, time);
        case 'T' -> append(out, "%H:%i:%s", date, time);
        default -> appendDateField(out, specifier, date);
      }
    }
  }

  private static void appendDateField(StringBuilder out, char specifier, LocalDate date) {
    int days = (int) date.toEpochDay();
    boolean zero = days == ZeroDates.DAYS;
    int month = zero ? 0 : date.getMonthValue();
    int day = zero ? 0 : date.getDayOfMonth();
    switch (specifier) {
      case 'a' -> out.append(WEEKDAYS.get(date.getDayOfWeek().getValue() - 1), 0, 3);
      case 'W' -> out.append(WEEKDAYS.get(date.getDayOfWeek().getValue() - 1));
      case 'w' -> out.append(date.getDayOfWeek().getValue() % 7);
      case 'b' -> out.append(MONTHS.get(date.getMonthValue() - 1), 0, 3);
      case 'M' -> out.append(MONTHS.get(date.getMonthValue() - 1));
      case 'c' -> out.append(month);
      case 'm' -> pad(out, month, 2);
      case 'D' -> out.append(day).append(ordinalSuffix(day));
      case 'd' -> pad(out, day, 2);
      case 'e' -> out.append(day);
      case 'j' -> pad(out, zero ? 0 : date.getDayOfYear(), 3);
      case 'U', 'u', 'V', 'v' -> pad(out, MySqlDates.week(days, "UuVv".indexOf(specifier)), 2);
      case 'X', 'x' -> pad(out, MySqlDates.yearWeek(days, "Xx".indexOf(specifier)) / 100, 4);
      case 'Y' -> pad(out, date.getYear(), 4);
      case 'y' -> pad(out, date.getYear() % 100, 2);
      default -> out.append(specifier);
    }
  }

  private static String ordinalSuffix(int day) {
    return day / 10 == 1 || day % 10 > 3 ? "th" : List.of("th", "st", "nd", "rd").get(day % 10);
  }

  /** Returns NULL if the text does not match the pattern or is not a complete date. */
  public static Long parse(UTF8String text, UTF8String pattern) {
    try {
      Fields fields = new Fields(text, pattern);
      return fields.date().toEpochDay() * DAY + fields.time();
    } catch (DateTimeException mismatch) {
      return null;
    }
  }

  public static Long parseTime(UTF8String text, UTF8String pattern) {
    try {
      return new Fields(text, pattern).time();
    } catch (DateTimeException mismatch) {
      return null;
    }
  }

  /** The fields that a pattern reads from a text. */
  private static final class Fields {
    private final DateScanner in;
    private int year = -1;
    private int month;
    private int day;
    private int dayOfYear;
    private int hour;
    private int minute;
    private int second;
    private long fraction;
    private boolean twelveHours;
    private boolean afternoon;

    Fields(UTF8String text, UTF8String pattern) {
      in = new DateScanner(text);
      read(pattern.toString());
      if (!in.atEnd()) {
        throw SqlError.INVALID_DATETIME.exception(
            "'%s' continues after the end of the pattern '%s'. Extend the pattern.",
            MySqlStrings.excerpt(text), pattern);
      }
    }

    private void read(String pattern) {
      for (int i = 0; i < pattern.length() && !in.atEnd(); i++) {
        in.skipSpaces();
        if (pattern.charAt(i) == '%' && i + 1 < pattern.length()) {
          read(pattern.charAt(++i));
        } else if (pattern.charAt(i) != ' ') {
          require(in.accept(pattern.substring(i, i + 1)));
        }
      }
    }

    private void read(char specifier) {
      switch (specifier) {
        case 'Y' -> year = in.digits() <= 2 ? MySqlDates.fullYear(in.number(2)) : in.number(4);
        case 'y' -> year = MySqlDates.fullYear(in.number(2));
        case 'm', 'c' -> month = in.number(2);
        case 'M', 'b' -> month = name(MONTHS, specifier == 'b') + 1;
        case 'W', 'a' -> name(WEEKDAYS, specifier == 'a');
        case 'd', 'e' -> day = in.number(2);
        case 'D' -> {
          day = in.number(2);
          name(List.of("st", "nd", "rd", "th"), false);
        }
        case 'j' -> dayOfYear = in.number(3);
        case 'H', 'k', 'h', 'I', 'l' -> {
          hour = in.number(2);
          twelveHours = specifier != 'H' && specifier != 'k';
        }
        case 'i' -> minute = in.number(2);
        case 'S', 's' -> second = in.number(2);
        case 'f' -> {
          int digits = Math.min(in.digits(), MySqlDates.FRACTION_DIGITS);
          fraction = in.number(digits) * (long) Math.pow(10, MySqlDates.FRACTION_DIGITS - digits);
        }
        case 'p' -> {
          require(twelveHours);
          afternoon = name(List.of("AM", "PM"), false) == 1;
        }
        case 'r' -> read("%h:%i:%s %p");
        case 'T' -> read("%H:%i:%s");
        default ->
            throw SqlError.UNSUPPORTED.exception(
                "STR_TO_DATE does not support the specifier %%%s.", specifier);
      }
    }

    private int name(List<String> names, boolean abbreviated) {
      for (int i = 0; i < names.size(); i++) {
        if (in.acceptIgnoringCase(abbreviated ? names.get(i).substring(0, 3) : names.get(i))) {
          return i;
        }
      }
      throw new DateTimeException("The text has none of the names " + names);
    }

    LocalDate date() {
      require(year >= 0);
      return dayOfYear > 0
          ? LocalDate.of(year, 1, 1).plusDays(dayOfYear - 1L)
          : LocalDate.of(year, month, day);
    }

    long time() {
      require(!twelveHours || (hour >= 1 && hour <= 12));
      int hourOfDay = twelveHours ? hour % 12 + (afternoon ? 12 : 0) : hour;
      return LocalTime.of(hourOfDay, minute, second).toSecondOfDay() * SECOND + fraction;
    }
  }
}
