package io.arrowraft.function.time;

import static io.arrowraft.function.time.Micros.DAY;
import static io.arrowraft.table.DataType.Kind.DATE;
import static io.arrowraft.table.DataType.Kind.TIMESTAMP;
import static io.arrowraft.table.DataType.Kind.TIMESTAMP_NTZ;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.SqlType;

/**
 * Spark's arithmetic on dates and timestamps, part of which MySQL shares. As in {@link
 * java.time.ZonedDateTime}, months and days are added to the local time, and shorter units to the
 * instant.
 */
public final class DateArithmetic {

  private DateArithmetic() {}

  /** Adds days to a date. The result wraps around at 32 bits. */
  @Scalar("spark.date_add")
  @SqlType(DATE)
  public static int addDays(@SqlType(DATE) int date, int days) {
    return date + days;
  }

  /** Subtracts days from a date. The result wraps around at 32 bits. */
  @Scalar("spark.date_sub")
  @SqlType(DATE)
  public static int subtractDays(@SqlType(DATE) int date, int days) {
    return date - days;
  }

  /** Returns the days from the second date to the first. The result wraps around at 32 bits. */
  @Scalar("datediff")
  public static int daysBetween(@SqlType(DATE) int end, @SqlType(DATE) int start) {
    return end - start;
  }

  /** Returns the last day of a date's month. */
  @Scalar("last_day")
  @SqlType(DATE)
  public static int lastDay(@SqlType(DATE) int date) {
    return (int) (EpochDays.startOfMonth(EpochDays.monthNumber(date) + 1) - 1);
  }

  /** Adds months to a date, but stops at the end of a shorter month. */
  @Scalar(value = "add_months", canFail = true)
  @SqlType(DATE)
  public static int addMonthsToDate(@SqlType(DATE) int date, int months) {
    return toInt(EpochDays.plusMonths(date, months));
  }

  /** Adds months to a local time. */
  @Scalar(value = "add_months", canFail = true)
  @SqlType(TIMESTAMP_NTZ)
  public static long addMonths(@SqlType(TIMESTAMP_NTZ) long datetime, int months) {
    return withDate(datetime, EpochDays.plusMonths(DateCasts.date(datetime), months));
  }

  /** Adds months to the local time of an instant. */
  @Scalar(value = "add_months", canFail = true)
  @SqlType(TIMESTAMP)
  public static long addMonths(@SqlType(TIMESTAMP) long instant, int months, Zone zone) {
    long offset = zone.offsetAt(instant);
    return toInstant(addMonths(sum(instant, offset), months), offset, zone);
  }

  /** Adds a day-time interval to a local time. */
  @Scalar(value = "add_micros", canFail = true)
  @SqlType(TIMESTAMP_NTZ)
  public static long addMicros(@SqlType(TIMESTAMP_NTZ) long datetime, long interval) {
    return sum(datetime, interval);
  }

  /** Adds the whole days of an interval to the local time of an instant, and then the rest. */
  @Scalar(value = "add_micros", canFail = true)
  @SqlType(TIMESTAMP)
  public static long addMicros(@SqlType(TIMESTAMP) long instant, long interval, Zone zone) {
    long offset = zone.offsetAt(instant);
    long rest = interval % DAY;
    return sum(toInstant(sum(sum(instant, offset), interval - rest), offset, zone), rest);
  }

  /** Adds a number of units to a local time. */
  @Scalar(value = "spark.timestampadd", canFail = true)
  @SqlType(TIMESTAMP_NTZ)
  public static long addUnits(DateUnit unit, long amount, @SqlType(TIMESTAMP_NTZ) long datetime) {
    if (unit.months() > 0) {
      return addMonths(datetime, toInt(product(amount, unit.months())));
    }
    return unit.isShorterThan(DateUnit.DAY)
        ? sum(datetime, product(amount, unit.micros()))
        : withDate(datetime, sum(DateCasts.date(datetime), product(amount, unit.micros() / DAY)));
  }

  /** Adds a number of units to an instant. */
  @Scalar(value = "spark.timestampadd", canFail = true)
  @SqlType(TIMESTAMP)
  public static long addUnits(
      DateUnit unit, long amount, @SqlType(TIMESTAMP) long instant, Zone zone) {
    if (unit.isShorterThan(DateUnit.DAY)) {
      return addUnits(unit, amount, instant);
    }
    long offset = zone.offsetAt(instant);
    return toInstant(addUnits(unit, amount, sum(instant, offset)), offset, zone);
  }

  /** Returns the complete units from one local time to another. */
  @Scalar("spark.timestampdiff")
  public static long unitsBetween(
      DateUnit unit, @SqlType(TIMESTAMP_NTZ) long start, @SqlType(TIMESTAMP_NTZ) long end) {
    if (unit.months() == 0) {
      return (end - start) / unit.micros();
    }
    int first = DateCasts.date(start);
    int last = first + (int) ((end - start) / DAY);
    return monthsBetween(DateCasts.midnight(first), DateCasts.midnight(last)) / unit.months();
  }

  /** Counts months. One is complete once the day of the month and the time of day are reached. */
  static long monthsBetween(long start, long end) {
    long firstMonth = EpochDays.monthNumber(DateCasts.date(start));
    long lastMonth = EpochDays.monthNumber(DateCasts.date(end));
    long months = lastMonth - firstMonth;
    long excess =
        end
            - start
            - (EpochDays.startOfMonth(lastMonth) - EpochDays.startOfMonth(firstMonth)) * DAY;
    return Long.signum(excess) == -Long.signum(months) ? months - Long.signum(months) : months;
  }

  /** Like {@link Zone#toInstant(long, long)}, but fails instead of wrapping around. */
  private static long toInstant(long local, long preferredOffset, Zone zone) {
    return sum(local, zone.toInstant(local, preferredOffset) - local);
  }

  private static long withDate(long datetime, long date) {
    return sum(product(date, DAY), DateCasts.timeOfDay(datetime));
  }

  private static long sum(long left, long right) {
    try {
      return Math.addExact(left, right);
    } catch (ArithmeticException tooLarge) {
      throw overflow();
    }
  }

  private static long product(long left, long right) {
    try {
      return Math.multiplyExact(left, right);
    } catch (ArithmeticException tooLarge) {
      throw overflow();
    }
  }

  private static int toInt(long value) {
    if (value != (int) value) {
      throw overflow();
    }
    return (int) value;
  }

  private static EvaluationException overflow() {
    return new EvaluationException(EvaluationError.DATETIME_OVERFLOW);
  }
}
