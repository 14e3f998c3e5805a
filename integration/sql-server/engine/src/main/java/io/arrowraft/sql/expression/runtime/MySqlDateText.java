package io.arrowraft.sql.expression.runtime;

import static io.arrowraft.sql.expression.runtime.DateScanner.require;
import static io.arrowraft.sql.expression.runtime.MySqlDates.DAY;
import static io.arrowraft.sql.expression.runtime.MySqlDates.HOUR;
import static io.arrowraft.sql.expression.runtime.MySqlDates.MINUTE;
import static io.arrowraft.sql.expression.runtime.MySqlDates.SECOND;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.table.ZeroDates;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Parses and prints dates, times and intervals in MySQL's formats. Spark's casts differ: they read
 * {@code '200101'} as a year, ignore the offset of a DATETIME, and truncate long fractions.
 */
public final class MySqlDateText {
  private static final String DATE_SEPARATORS = "-/.";

  /** MySQL does not look for a date in a shorter time, such as '2024-1-1 9'. */
  private static final int TIME_WITH_DATE_LENGTH_MIN = 12;

  static final List<String> INTERVAL_FIELDS =
      List.of("DAY", "HOUR", "MINUTE", "SECOND", "MICROSECOND");
  private static final long[] INTERVAL_UNITS = {DAY, HOUR, MINUTE, SECOND, 1};

  /**
   * A parsed date.
   *
   * @param offset null if the text has none
   */
  private record Parsed(LocalDateTime value, boolean hasTime, ZoneOffset offset) {
    boolean isZero() {
      return value.toLocalDate().equals(ZeroDates.DATE);
    }

    LocalDateTime in(UTF8String zone) {
      return offset == null
          ? value
          : LocalDateTime.ofInstant(value.toInstant(offset), MySqlDates.zone(zone));
    }
  }

  private MySqlDateText() {}

  public static UTF8String datetimeText(long datetime, int digits) {
    LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(datetime, DAY));
    return UTF8String.fromString(
        ZeroDates.text(date) + " " + timeText(MySqlDates.timeOfDay(datetime), digits));
  }

  /** Prints a number of fractional digits, or all six if that would hide some. */
  public static UTF8String timeText(long time, int digits) {
    long length = Math.abs(time);
    StringBuilder out = new StringBuilder(time < 0 ? "-" : "");
    pad(out, length / HOUR, 2).append(':');
    pad(out, length % HOUR / MINUTE, 2).append(':');
    pad(out, length % MINUTE / SECOND, 2);
    int shown =
        MySqlDates.truncateFraction(length, digits) == length ? digits : MySqlDates.FRACTION_DIGITS;
    if (shown > 0) {
      pad(out.append('.'), length % SECOND, MySqlDates.FRACTION_DIGITS);
      out.setLength(out.length() - MySqlDates.FRACTION_DIGITS + shown);
    }
    return UTF8String.fromString(out.toString());
  }

  static StringBuilder pad(StringBuilder out, long value, int width) {
    String digits = Long.toString(value);
    return out.append("0".repeat(Math.max(0, width - digits.length()))).append(digits);
  }

  public static long parseDatetime(UTF8String text, UTF8String zone) {
    return MySqlDates.micros(parse(text).in(zone));
  }

  public static long parseInstant(UTF8String text, UTF8String zone) {
    Parsed parsed = parse(text);
    if (parsed.isZero()) {
      return ZeroDates.MICROS;
    }
    ZoneId actual = parsed.offset() != null ? parsed.offset() : MySqlDates.zone(zone);
    return DateTimeUtils.instantToMicros(MySqlDates.instant(parsed.value(), actual));
  }

  /**
   * Returns a {@link LocalDateTime}, or an {@link Instant} if the text has an offset.
   *
   * @throws DateTimeException if the text is not a date
   */
  public static Temporal scanDatetime(String text) {
    Parsed parsed = scan(new DateScanner(UTF8String.fromString(text)));
    return parsed.offset() == null ? parsed.value() : parsed.value().toInstant(parsed.offset());
  }

  private static Parsed parse(UTF8String text) {
    try {
      return scan(new DateScanner(text));
    } catch (DateTimeException invalid) {
      throw invalid(text, "date", "YYYY-MM-DD or YYYY-MM-DD hh:mm:ss");
    }
  }

  private static SqlException invalid(UTF8String text, String kind, String form) {
    return SqlError.INVALID_DATETIME.exception(
        "'%s' is not a valid %s. Use the form %s.", MySqlStrings.excerpt(text), kind, form);
  }

  private static Parsed scan(DateScanner in) {
    int digits = in.digits();
    if (digits == 1 && in.number(1) == 0 && in.atEnd()) {
      return new Parsed(ZeroDates.DATETIME, false, null);
    }
    boolean compact = digits == 6 || digits == 8 || digits == 12 || digits == 14;
    require(compact || digits == 2 || digits == 4);
    boolean shortYear = digits == 2 || digits == 6 || digits == 12;
    int year = in.number(shortYear ? 2 : 4);
    require(compact || in.accept(DATE_SEPARATORS));
    int month = in.number(2);
    require(compact || in.accept(DATE_SEPARATORS));
    int day = in.number(2);
    LocalDate date =
        year + month + day == 0
            ? ZeroDates.DATE
            : LocalDate.of(shortYear ? MySqlDates.fullYear(year) : year, month, day);
    if (in.atEnd()) {
      return new Parsed(date.atStartOfDay(), false, null);
    }
    require(compact ? digits >= 12 : in.accept(" T"));
    in.skipSpaces();
    int hour = in.number(2);
    int minute = compact || in.accept(":") ? in.number(2) : 0;
    int second = compact || in.accept(":") ? in.number(2) : 0;
    long fraction = in.accept(".") ? in.fraction() : 0;
    LocalDateTime value = date.atTime(hour, minute, second).plus(fraction, ChronoUnit.MICROS);
    return new Parsed(value, true, in.atEnd() ? null : ZoneOffset.of(in.rest()));
  }

  static boolean startsWithDate(UTF8String text) {
    DateScanner in = new DateScanner(text);
    return in.digits() >= 12 || in.rest().indexOf('-', 1) > 0;
  }

  /** Parses {@code [-][days ]hh:mm[:ss][.fraction]}, {@code hhmmss}, or a date with a time. */
  public static long parseTime(UTF8String text) {
    try {
      return MySqlDates.checkTime(scanTime(text));
    } catch (DateTimeException invalid) {
      throw invalid(text, "time", "hh:mm:ss");
    }
  }

  /** Like {@link #parseTime}, but without its range, and throws {@link DateTimeException}. */
  public static long scanTime(UTF8String text) {
    DateScanner in = new DateScanner(text);
    if (startsWithDate(text)) {
      Parsed parsed = scan(in);
      require(parsed.hasTime() && parsed.offset() == null);
      require(text.numBytes() >= TIME_WITH_DATE_LENGTH_MIN);
      return MySqlDates.timeOfDay(MySqlDates.micros(parsed.value()));
    }
    long sign = in.accept("-") ? -1 : 1;
    long hours = in.number(7);
    boolean hasDays = in.accept(" ");
    hours = hasDays ? hours * 24 + in.number(2) : hours;
    long minutes = 0;
    long seconds = 0;
    if (in.accept(":")) {
      minutes = in.number(2);
      seconds = in.accept(":") ? in.number(2) : 0;
    } else if (!hasDays) {
      seconds = hours % 100;
      minutes = hours / 100 % 100;
      hours /= 10_000;
    }
    long fraction = in.accept(".") ? in.fraction() : 0;
    in.expectEnd();
    require(minutes < 60 && seconds < 60);
    return sign * (hours * HOUR + minutes * MINUTE + seconds * SECOND + fraction);
  }

  public static int dayOfMonth(UTF8String text) {
    return startsWithDate(text) ? parse(text).value().getDayOfMonth() : 0;
  }

  /** Implements {@code TIMEDIFF}, which is NULL if only one of the values has a date. */
  public static Long difference(UTF8String end, UTF8String start) {
    if (startsWithDate(end) != startsWithDate(start)) {
      return null;
    }
    return MySqlDates.checkTime(
        startsWithDate(end)
            ? MySqlDates.micros(parse(end).value()) - MySqlDates.micros(parse(start).value())
            : parseTime(end) - parseTime(start));
  }

  /** Adds an interval to a date that is given as a string. */
  public static UTF8String shiftText(
      UTF8String text, int months, long micros, boolean wholeDays, UTF8String zone) {
    Parsed parsed = parse(text);
    LocalDateTime result = parsed.in(zone).plusMonths(months).plus(micros, ChronoUnit.MICROS);
    if (parsed.isZero() || result.getYear() < 0 || result.getYear() > MySqlDates.YEAR_MAX) {
      return null;
    }
    return wholeDays && !parsed.hasTime()
        ? UTF8String.fromString(result.toLocalDate().toString())
        : datetimeText(MySqlDates.micros(result), 0);
  }

  /** Parses the value of {@code INTERVAL '1-6' YEAR_MONTH}. */
  public static int parseMonths(UTF8String text) {
    return Math.toIntExact(parseFields(text, new long[] {12, 1}, false));
  }

  /** Parses the value of an interval with a unit such as {@code DAY_SECOND}. */
  public static long parseInterval(UTF8String text, UTF8String unit) {
    String name = unit.toString();
    int first = INTERVAL_FIELDS.indexOf(name.substring(0, name.indexOf('_')));
    int last = INTERVAL_FIELDS.indexOf(name.substring(name.indexOf('_') + 1));
    return parseFields(
        text, Arrays.copyOfRange(INTERVAL_UNITS, first, last + 1), name.endsWith("MICROSECOND"));
  }

  /** If fields are missing, they are the leading ones. */
  private static long parseFields(UTF8String text, long[] units, boolean endsWithFraction) {
    try {
      DateScanner in = new DateScanner(text);
      long sign = in.accept("-") ? -1 : 1;
      List<Long> fields = new ArrayList<>();
      int lastDigits;
      do {
        lastDigits = in.digits();
        fields.add((long) in.number(9));
      } while (in.accept(" :.-"));
      in.expectEnd();
      require(fields.size() <= units.length);
      long total = 0;
      for (int i = 1; i <= fields.size(); i++) {
        long unit = units[units.length - i];
        if (i == 1 && endsWithFraction) {
          require(lastDigits <= MySqlDates.FRACTION_DIGITS);
          unit = (long) Math.pow(10, MySqlDates.FRACTION_DIGITS - lastDigits);
        }
        total = Math.addExact(total, Math.multiplyExact(fields.get(fields.size() - i), unit));
      }
      return sign * total;
    } catch (DateTimeException | ArithmeticException invalid) {
      throw invalid(text, "interval", "of its unit, such as '1 12:30' for DAY_MINUTE");
    }
  }
}
