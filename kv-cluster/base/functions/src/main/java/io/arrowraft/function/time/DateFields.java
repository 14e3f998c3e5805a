package io.arrowraft.function.time;

import static io.arrowraft.function.time.Micros.HOUR;
import static io.arrowraft.function.time.Micros.MINUTE;
import static io.arrowraft.function.time.Micros.SECOND;
import static io.arrowraft.table.DataType.Kind.DATE;
import static io.arrowraft.table.DataType.Kind.TIMESTAMP_NTZ;

import io.arrowraft.function.Scalar;
import io.arrowraft.function.SqlType;

/** The fields of dates and local times. */
public final class DateFields {

  private DateFields() {}

  /** Returns the year of a date. */
  @Scalar("year")
  public static int year(@SqlType(DATE) int date) {
    return (int) Math.floorDiv(EpochDays.monthNumber(date), 12);
  }

  /** Returns the quarter of a date, from 1 to 4. */
  @Scalar("quarter")
  public static int quarter(@SqlType(DATE) int date) {
    return (month(date) + 2) / 3;
  }

  /** Returns the month of a date, from 1 to 12. */
  @Scalar("month")
  public static int month(@SqlType(DATE) int date) {
    return Math.floorMod(EpochDays.monthNumber(date), 12) + 1;
  }

  /** Returns the day of the month, from 1. */
  @Scalar("day")
  public static int day(@SqlType(DATE) int date) {
    return (int) (date - EpochDays.startOfMonth(EpochDays.monthNumber(date))) + 1;
  }

  /** Returns the day of the year, from 1. */
  @Scalar("dayofyear")
  public static int dayOfYear(@SqlType(DATE) int date) {
    return (int) (date - EpochDays.startOfYear(year(date))) + 1;
  }

  /** Returns the day of the week, from 1 for Sunday. */
  @Scalar("dayofweek")
  public static int dayOfWeek(@SqlType(DATE) int date) {
    return isoDayOfWeek(date) % 7 + 1;
  }

  /** Returns the day of the week, from 1 for Monday. */
  @Scalar("spark.day_of_week")
  public static int isoDayOfWeek(@SqlType(DATE) int date) {
    return weekday(date) + 1;
  }

  /** Returns the day of the week, from 0 for Monday. */
  @Scalar("weekday")
  public static int weekday(@SqlType(DATE) int date) {
    return EpochDays.weekday(date);
  }

  /** Returns the ISO 8601 week number. */
  @Scalar("weekofyear")
  public static int weekOfYear(@SqlType(DATE) int date) {
    return WeekNumbering.ISO.week(date);
  }

  /** Returns the year to which the ISO 8601 week of a date belongs. */
  @Scalar("spark.year_of_week")
  public static int yearOfWeek(@SqlType(DATE) int date) {
    return WeekNumbering.ISO.year(date);
  }

  /** Returns the hour of a local time. */
  @Scalar("hour")
  public static int hour(@SqlType(TIMESTAMP_NTZ) long datetime) {
    return (int) (DateCasts.timeOfDay(datetime) / HOUR);
  }

  /** Returns the minute of a local time. */
  @Scalar("minute")
  public static int minute(@SqlType(TIMESTAMP_NTZ) long datetime) {
    return (int) (Math.floorMod(datetime, HOUR) / MINUTE);
  }

  /** Returns the whole seconds of a local time. */
  @Scalar("second")
  public static int second(@SqlType(TIMESTAMP_NTZ) long datetime) {
    return (int) (Math.floorMod(datetime, MINUTE) / SECOND);
  }
}
