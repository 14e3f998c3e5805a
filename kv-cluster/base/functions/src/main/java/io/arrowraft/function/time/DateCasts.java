package io.arrowraft.function.time;

import static io.arrowraft.function.time.Micros.DAY;
import static io.arrowraft.function.time.Micros.SECOND;
import static io.arrowraft.table.DataType.Kind.DATE;
import static io.arrowraft.table.DataType.Kind.SMALLINT;
import static io.arrowraft.table.DataType.Kind.TIMESTAMP;
import static io.arrowraft.table.DataType.Kind.TIMESTAMP_NTZ;

import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.SqlType;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ZeroDates;

/** Conversions between dates, local times, instants and their numbers. */
public final class DateCasts {
  public static final String AT_ZONE = "at_zone";
  public static final String NULL_IF_ZERO = "null_if_zero";

  private DateCasts() {}

  /** Returns the date of a local time. */
  @Scalar("date")
  @SqlType(DATE)
  public static int date(@SqlType(TIMESTAMP_NTZ) long datetime) {
    return (int) Math.floorDiv(datetime, DAY);
  }

  /** Returns the time of day of a local time. */
  @Scalar("mysql.time")
  public static long timeOfDay(@SqlType(TIMESTAMP_NTZ) long datetime) {
    return Math.floorMod(datetime, DAY);
  }

  /** Returns the local time at which a date starts. */
  @Scalar(value = "midnight", sql = Scalar.IMPLICIT)
  @SqlType(TIMESTAMP_NTZ)
  public static long midnight(@SqlType(DATE) int date) {
    return date * DAY;
  }

  /** Returns the local time of an instant. */
  @Scalar(value = AT_ZONE, sql = Scalar.IMPLICIT)
  @SqlType(TIMESTAMP_NTZ)
  public static long toLocal(@SqlType(TIMESTAMP) long instant, Zone zone) {
    return zone.toLocal(instant);
  }

  /** Returns the instant of a local time. See {@link Zone#toInstant(long)}. */
  @Scalar(value = AT_ZONE, sql = Scalar.IMPLICIT)
  @SqlType(TIMESTAMP)
  public static long toInstant(@SqlType(TIMESTAMP_NTZ) long datetime, Zone zone) {
    return zone.toInstant(datetime);
  }

  /** Returns the first instant of a date. */
  @Scalar(value = AT_ZONE, sql = Scalar.IMPLICIT)
  @SqlType(TIMESTAMP)
  public static long startOfDay(@SqlType(DATE) int date, Zone zone) {
    return zone.toInstantOrGapEnd(midnight(date));
  }

  /** Returns NULL for MySQL's zero date, and any other date or timestamp unchanged. */
  @Scalar(value = NULL_IF_ZERO, sql = Scalar.IMPLICIT)
  public static RowFunction nullIfZero() {
    return new NullIfZero();
  }

  /** Returns the physical value of the zero date in a date or timestamp type. */
  public static long zeroOf(DataType type) {
    return type.kind() == DATE ? ZeroDates.DAYS : ZeroDates.MICROS;
  }

  /** Returns January 1 of a year. */
  @Scalar("start_of_year")
  @SqlType(DATE)
  public static int startOfYear(@SqlType(SMALLINT) int year) {
    return (int) EpochDays.startOfYear(year);
  }

  /** Returns the timestamp that is a number of microseconds after 1970. */
  @Scalar("spark.timestamp_micros")
  @SqlType({TIMESTAMP, TIMESTAMP_NTZ})
  public static long ofMicros(long micros) {
    return micros;
  }

  /** Returns the microseconds since 1970. */
  @Scalar("spark.unix_micros")
  public static long unixMicros(@SqlType({TIMESTAMP, TIMESTAMP_NTZ}) long timestamp) {
    return timestamp;
  }

  /** Returns the milliseconds since 1970, rounded down. */
  @Scalar("spark.unix_millis")
  public static long unixMillis(@SqlType(TIMESTAMP) long instant) {
    return Math.floorDiv(instant, Micros.MILLISECOND);
  }

  /** Returns the seconds since 1970, rounded down. */
  @Scalar("spark.unix_seconds")
  public static long unixSeconds(@SqlType(TIMESTAMP) long instant) {
    return Math.floorDiv(instant, SECOND);
  }

  /** Returns the seconds since 1970, rounded toward zero. */
  @Scalar("spark.unix_timestamp")
  public static long unixTimestamp(@SqlType({TIMESTAMP, TIMESTAMP_NTZ}) long timestamp) {
    return timestamp / SECOND;
  }
}
