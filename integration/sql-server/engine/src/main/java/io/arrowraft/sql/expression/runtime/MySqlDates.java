package io.arrowraft.sql.expression.runtime;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.ZeroDates;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.WeekFields;
import java.time.zone.ZoneOffsetTransition;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.unsafe.types.UTF8String;

/** MySQL's calendar arithmetic. */
public final class MySqlDates {
  static final long SECOND = 1_000_000;
  static final long MINUTE = 60 * SECOND;
  static final long HOUR = 60 * MINUTE;
  static final long DAY = 24 * HOUR;
  static final int FRACTION_DIGITS = 6;
  static final int YEAR_MAX = 9999;

  static final long TIME_MAX = 839 * HOUR - SECOND;
  private static final long UNIX_SECONDS_MAX = 32_536_771_199L;

  /** The result of {@code TO_DAYS('1970-01-01')}. */
  private static final long EPOCH_DAY_NUMBER = 719_528;

  private MySqlDates() {}

  static LocalDateTime local(long datetime) {
    return DateTimeUtils.microsToLocalDateTime(datetime);
  }

  static long micros(LocalDateTime datetime) {
    return DateTimeUtils.localDateTimeToMicros(datetime);
  }

  /** Expands a year that was written with two digits. */
  public static int fullYear(int year) {
    return year + (year < 70 ? 2000 : 1900);
  }

  /** Implements {@code SYSDATE}, which reads the clock for each call. */
  public static long systemTime() {
    return DateTimeUtils.instantToMicros(Instant.now());
  }

  public static long timeOfDay(long datetime) {
    return Math.floorMod(datetime, DAY);
  }

  public static long onDay(int date, long time) {
    return date * DAY + time;
  }

  public static int ceilingDate(long datetime) {
    return (int) -Math.floorDiv(-datetime, DAY);
  }

  /**
   * Returns the date that equals a DATETIME. If it has a time, returns one that no column holds.
   */
  public static int exactDate(long datetime) {
    return timeOfDay(datetime) == 0 ? ceilingDate(datetime) : ZeroDates.DAYS - 1;
  }

  public static long checkTime(long time) {
    if (time < -TIME_MAX || time > TIME_MAX) {
      throw SqlError.INVALID_DATETIME.exception(
          "The time '%s' is out of range: the limit is 838:59:59.",
          MySqlDateText.timeText(time, 0));
    }
    return time;
  }

  private static long fractionUnit(long digits) {
    if (digits < 0 || digits > FRACTION_DIGITS) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "A time cannot have %d fractional digits. Use 0 to 6.", digits);
    }
    return (long) Math.pow(10, (double) (FRACTION_DIGITS - digits));
  }

  public static long truncateFraction(long datetime, long digits) {
    return datetime - Math.floorMod(datetime, fractionUnit(digits));
  }

  public static long roundDatetime(long datetime, long digits) {
    return truncateFraction(datetime + fractionUnit(digits) / 2, digits);
  }

  public static long roundTime(long time, long digits) {
    return Long.signum(time) * roundDatetime(Math.abs(time), digits);
  }

  public static long toSeconds(long time) {
    return time / SECOND;
  }

  public static int timeField(long time, UTF8String unit) {
    return Math.abs(signedTimeField(time, unit));
  }

  public static int signedTimeField(long time, UTF8String unit) {
    return (int)
        switch (unit.toString()) {
          case "HOUR" -> time / HOUR;
          case "MINUTE" -> time % HOUR / MINUTE;
          case "SECOND" -> time % MINUTE / SECOND;
          default -> time % SECOND;
        };
  }

  /** Implements {@code EXTRACT} for a unit such as {@code DAY_MINUTE}, whose result is DDhhmm. */
  public static long timeFields(int day, long time, UTF8String unit) {
    String[] names = unit.toString().split("_", 2);
    long length = Math.abs(time);
    long[] fields = {
      day, length / HOUR, length % HOUR / MINUTE, length % MINUTE / SECOND, length % SECOND
    };
    long digits = 0;
    for (int i = MySqlDateText.INTERVAL_FIELDS.indexOf(names[0]);
        i <= MySqlDateText.INTERVAL_FIELDS.indexOf(names[1]);
        i++) {
      digits = digits * (i == fields.length - 1 ? SECOND : 100) + fields[i];
    }
    return time < 0 ? -digits : digits;
  }

  /** Implements {@code MAKETIME}. The result may be outside the range of a TIME. */
  public static Long makeTime(long hours, long minutes, Decimal seconds) {
    if (minutes < 0 || minutes > 59 || seconds.toDouble() < 0 || seconds.toDouble() >= 60) {
      return null;
    }
    long rest =
        minutes * MINUTE + seconds.toJavaBigDecimal().movePointRight(FRACTION_DIGITS).longValue();
    return MySqlStrings.toInt(hours) * HOUR + (hours < 0 ? -rest : rest);
  }

  public static long secondsSinceYearZero(long datetime) {
    return Math.floorDiv(datetime + EPOCH_DAY_NUMBER * DAY, SECOND);
  }

  public static long periodAdd(long period, long months) {
    long sum = Math.addExact(monthsOf(period), months);
    return sum / 12 * 100 + sum % 12 + 1;
  }

  public static long periodDiff(long end, long start) {
    return monthsOf(end) - monthsOf(start);
  }

  private static long monthsOf(long period) {
    long year = period / 100;
    long month = period % 100;
    if (month < 1 || month > 12) {
      throw SqlError.INVALID_ARGUMENT.exception("%d is not a period. Use the form YYYYMM.", period);
    }
    return 12 * (year < 100 ? fullYear((int) year) : year) + month - 1;
  }

  /** Implements {@code TIMESTAMPDIFF}. */
  public static long between(UTF8String unit, long start, long end) {
    return switch (unit.toString()) {
      case "MICROSECOND" -> end - start;
      case "SECOND" -> (end - start) / SECOND;
      case "MINUTE" -> (end - start) / MINUTE;
      case "HOUR" -> (end - start) / HOUR;
      case "DAY" -> (end - start) / DAY;
      case "WEEK" -> (end - start) / (7 * DAY);
      case "MONTH" -> months(start, end);
      case "QUARTER" -> months(start, end) / 3;
      case "YEAR" -> months(start, end) / 12;
      default -> throw SqlError.SYNTAX.exception("%s is not a unit of TIMESTAMPDIFF.", unit);
    };
  }

  private static long months(long start, long end) {
    if (end < start) {
      return -months(end, start);
    }
    LocalDateTime from = local(start);
    LocalDateTime to = local(end);
    long months = 12L * (to.getYear() - from.getYear()) + to.getMonthValue() - from.getMonthValue();
    boolean incomplete =
        to.getDayOfMonth() * DAY + timeOfDay(end) < from.getDayOfMonth() * DAY + timeOfDay(start);
    return incomplete ? months - 1 : months;
  }

  /**
   * Implements {@code WEEK}. Bit 0 of the mode starts weeks on Monday, and bit 1 counts the first
   * days of January as the last week of the previous year instead of week 0.
   */
  public static int week(int days, long mode) {
    WeekFields weeks = weeks(mode);
    return LocalDate.ofEpochDay(days)
        .get((mode & 2) == 0 ? weeks.weekOfYear() : weeks.weekOfWeekBasedYear());
  }

  public static int yearWeek(int days, long mode) {
    return LocalDate.ofEpochDay(days).get(weeks(mode).weekBasedYear()) * 100 + week(days, mode | 2);
  }

  private static WeekFields weeks(long mode) {
    boolean monday = (mode & 1) != 0;
    int daysOfFirstWeek = monday == ((mode & 4) == 0) ? 4 : 7;
    return WeekFields.of(monday ? DayOfWeek.MONDAY : DayOfWeek.SUNDAY, daysOfFirstWeek);
  }

  public static long toDays(int days) {
    return days + EPOCH_DAY_NUMBER;
  }

  public static int fromDays(long number) {
    long days = number - EPOCH_DAY_NUMBER;
    if (days < LocalDate.of(1, 1, 1).toEpochDay() || days > lastDay()) {
      throw SqlError.INVALID_DATETIME.exception(
          "Day number %d is not in the years 1 to 9999.", number);
    }
    return (int) days;
  }

  private static long lastDay() {
    return LocalDate.of(YEAR_MAX, 12, 31).toEpochDay();
  }

  public static Integer makeDate(long year, long dayOfYear) {
    if (year < 0 || year > YEAR_MAX || dayOfYear < 1 || dayOfYear > Integer.MAX_VALUE) {
      return null;
    }
    int full = year < 100 ? fullYear((int) year) : (int) year;
    long days = LocalDate.of(full, 1, 1).toEpochDay() + dayOfYear - 1;
    return days > lastDay() ? null : (int) days;
  }

  public static Decimal toUnixTime(long instant) {
    boolean valid = instant >= 0 && instant / SECOND <= UNIX_SECONDS_MAX;
    return Decimal.apply(valid ? instant : 0, 20, FRACTION_DIGITS);
  }

  public static Long fromUnixTime(Decimal seconds, UTF8String zone) {
    BigDecimal value = seconds.toJavaBigDecimal();
    if (value.signum() < 0 || value.longValue() > UNIX_SECONDS_MAX) {
      return null;
    }
    Instant instant =
        DateTimeUtils.microsToInstant(value.movePointRight(FRACTION_DIGITS).longValue());
    return micros(LocalDateTime.ofInstant(instant, zone(zone)));
  }

  static ZoneId zone(UTF8String name) {
    return DateTimeUtils.getZoneId(name.toString());
  }

  /** Returns the instant of a local time. For a time that does not exist, that is the gap's end. */
  public static Instant instant(LocalDateTime local, ZoneId zone) {
    ZoneOffsetTransition transition = zone.getRules().getTransition(local);
    return transition != null && transition.isGap()
        ? transition.getInstant()
        : local.atZone(zone).toInstant();
  }

  /** Implements {@code CONVERT_TZ}. Clients probe for time zones, and expect NULL if unknown. */
  public static Long convertZone(long datetime, UTF8String from, UTF8String to) {
    ZoneId source = namedZone(from.toString());
    ZoneId target = namedZone(to.toString());
    return source == null || target == null
        ? null
        : micros(LocalDateTime.ofInstant(instant(local(datetime), source), target));
  }

  private static ZoneId namedZone(String name) {
    if (name.equalsIgnoreCase("SYSTEM") || name.equalsIgnoreCase("UTC")) {
      return ZoneOffset.UTC;
    }
    try {
      // An offset may have one digit for its hours, as in +1:00.
      return ZoneId.of(name.indexOf(':') == 2 ? name.charAt(0) + "0" + name.substring(1) : name);
    } catch (DateTimeException unknown) {
      return ZoneId.getAvailableZoneIds().stream()
          .filter(name::equalsIgnoreCase)
          .findFirst()
          .map(ZoneId::of)
          .orElse(null);
    }
  }
}
