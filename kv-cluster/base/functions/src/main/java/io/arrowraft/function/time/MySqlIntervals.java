package io.arrowraft.function.time;

import static io.arrowraft.function.time.DateScanner.require;
import static io.arrowraft.function.time.Micros.DAY;
import static io.arrowraft.function.time.Micros.FRACTION_DIGITS;
import static io.arrowraft.function.time.Micros.SECOND;
import static io.arrowraft.table.DataType.Kind.DATE;
import static io.arrowraft.table.DataType.Kind.TIMESTAMP_NTZ;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Severity;
import io.arrowraft.function.SqlType;
import io.arrowraft.function.Text;
import io.arrowraft.table.ZeroDates;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds MySQL's intervals and adds them to dates. A sum is NULL for the zero date, and NULL with a
 * warning if it is not in the years 0 to 9999.
 */
public final class MySqlIntervals {
  /** Longer intervals are cut to 100,000 years, which still moves every date out of range. */
  private static final long MICROS_MAX = 100_000 * DateUnit.YEAR.micros();

  private static final BigDecimal SECONDS_MAX = BigDecimal.valueOf(MICROS_MAX / SECOND);

  private MySqlIntervals() {}

  static long limited(long interval) {
    return limited(interval, MICROS_MAX);
  }

  private static long limited(long amount, long max) {
    return Math.max(-max, Math.min(max, amount));
  }

  /** Returns the day-time interval of a number of units, up to weeks. */
  @Scalar(value = "mysql.day_time_interval", sql = "INTERVAL $0 $1")
  public static long ofUnits(long amount, DateUnit unit) {
    return limited(amount, MICROS_MAX / unit.micros()) * unit.micros();
  }

  /** Returns the day-time interval of a fractional number of seconds. */
  @Scalar(value = "mysql.seconds_interval", sql = "INTERVAL $0 SECOND")
  public static long ofSeconds(BigDecimal seconds) {
    return seconds
        .min(SECONDS_MAX)
        .max(SECONDS_MAX.negate())
        .movePointRight(FRACTION_DIGITS)
        .longValue();
  }

  /** Returns the year-month interval of a number of months, quarters or years. */
  @Scalar(value = "mysql.year_month_interval", sql = "INTERVAL $0 $1")
  public static int ofMonths(long amount, DateUnit unit) {
    return (int) limited(amount, MICROS_MAX / unit.micros()) * unit.months();
  }

  /** Parses the value of {@code INTERVAL '1-6' YEAR_MONTH}. */
  @Scalar(value = "mysql.parse_months", canFail = true)
  public static int parseMonths(Text text) {
    return ofMonths(parse(text, CompoundUnit.YEAR_MONTH), DateUnit.MONTH);
  }

  /**
   * Parses the value of an interval with a unit such as {@code DAY_SECOND}. If fields are missing,
   * they are the leading ones.
   */
  @Scalar(value = "mysql.parse_interval", sql = "INTERVAL $0 $1", canFail = true)
  public static long parse(Text text, CompoundUnit unit) {
    try {
      DateScanner in = new DateScanner(text);
      long sign = in.accept("-") ? -1 : 1;
      return sign * scanFields(in, unit.fields());
    } catch (DateTimeException | ArithmeticException invalid) {
      throw MySqlDateText.invalid(
          text, "interval", "of its unit, such as '1 12:30' for DAY_MINUTE");
    }
  }

  private static long scanFields(DateScanner in, List<DateUnit> units) {
    long[] amounts = new long[units.size()];
    int count = 0;
    int lastDigits;
    do {
      require(count < amounts.length);
      lastDigits = in.digits();
      amounts[count++] = in.number(9);
    } while (in.accept(" :.-"));
    require(in.atEnd());
    long total = 0;
    for (int i = 0; i < count; i++) {
      DateUnit unit = units.get(units.size() - count + i);
      long length = unit.months() > 0 ? unit.months() : unit.micros();
      if (unit == DateUnit.MICROSECOND) {
        require(lastDigits <= FRACTION_DIGITS);
        length = Micros.ofLastDigit(lastDigits);
      }
      total = Math.addExact(total, Math.multiplyExact(amounts[i], length));
    }
    return total;
  }

  /** Negates a day-time interval. */
  @Scalar(value = "mysql.negate_interval", sql = "(- $0)")
  public static long negate(long interval) {
    return -limited(interval);
  }

  /** Negates a year-month interval. */
  @Scalar(value = "mysql.negate_months", sql = "(- $0)")
  public static int negateMonths(int months) {
    return -ofMonths(months, DateUnit.MONTH);
  }

  /** Adds a day-time interval to a local time. */
  @Scalar(value = "mysql.date_add", canWarn = true)
  @SqlType(TIMESTAMP_NTZ)
  public static @Nullable Long add(
      CallContext context,
      @SqlType(TIMESTAMP_NTZ) long datetime,
      long interval,
      Severity severity) {
    long sum = datetime + limited(interval);
    return isValidSum(context, DateCasts.date(datetime), DateCasts.date(sum), severity)
        ? sum
        : null;
  }

  /** Adds an interval of whole days to a date. */
  @Scalar(value = "mysql.date_add", canWarn = true)
  @SqlType(DATE)
  public static @Nullable Integer addToDate(
      CallContext context, @SqlType(DATE) int date, long interval, Severity severity) {
    long sum = date + interval / DAY;
    return isValidSum(context, date, sum, severity) ? (int) sum : null;
  }

  /** Adds months to a local time. */
  @Scalar(value = "mysql.add_months", canWarn = true)
  @SqlType(TIMESTAMP_NTZ)
  public static @Nullable Long addMonths(
      CallContext context, @SqlType(TIMESTAMP_NTZ) long datetime, int months, Severity severity) {
    int date = DateCasts.date(datetime);
    long sum = EpochDays.plusMonths(date, months);
    return isValidSum(context, date, sum, severity) ? datetime + (sum - date) * DAY : null;
  }

  /** Adds months to a date. */
  @Scalar(value = "mysql.add_months", canWarn = true)
  @SqlType(DATE)
  public static @Nullable Integer addMonthsToDate(
      CallContext context, @SqlType(DATE) int date, int months, Severity severity) {
    long sum = EpochDays.plusMonths(date, months);
    return isValidSum(context, date, sum, severity) ? (int) sum : null;
  }

  /**
   * Adds an interval to a date that is given as a string. The result has a time only if the string
   * or the interval has one.
   *
   * @param resolution MONTH for a year-month interval, and DAY for an interval of whole days
   */
  @Scalar(value = "mysql.text_date_add", canWarn = true)
  public static @Nullable Text addToText(
      CallContext context,
      Text text,
      long interval,
      DateUnit resolution,
      Zone zone,
      Severity severity) {
    ParsedDate start =
        MySqlDateConversions.parseLeniently(context, text, MySqlDateText::parse, severity);
    if (start == null || start.isZero()) {
      return null;
    }
    Long sum =
        resolution == DateUnit.MONTH
            ? addMonths(context, start.toLocal(zone), (int) interval, severity)
            : add(context, start.toLocal(zone), interval, severity);
    if (sum == null) {
      return null;
    }
    return start.hasTime() || resolution.isShorterThan(DateUnit.DAY)
        ? MySqlDateFormats.datetimeText(sum, 0)
        : MySqlDateFormats.dateText(DateCasts.date(sum));
  }

  private static boolean isValidSum(
      CallContext context, int startDate, long endDate, Severity severity) {
    if (startDate == ZeroDates.DAYS) {
      return false;
    }
    if (MySqlDates.isInRange(endDate)) {
      return true;
    }
    context.report(
        severity, EvaluationError.DATETIME_OVERFLOW, "Datetime function: datetime field overflow");
    return false;
  }
}
