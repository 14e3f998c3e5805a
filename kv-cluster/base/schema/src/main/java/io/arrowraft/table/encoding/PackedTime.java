package io.arrowraft.table.encoding;

import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.error.ValueException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Converts to and from MySQL's packed date and time format, in which TiDB stores DATE, DATETIME and
 * TIMESTAMP. From the most significant bits, the fields are {@code year * 13 + month}, day (5
 * bits), hour (5), minute (6), second (6) and microsecond (24). Dates use the proleptic Gregorian
 * calendar, and timestamps are packed in UTC.
 */
public final class PackedTime {
  private static final long MICROS_PER_SECOND = 1_000_000L;
  private static final long SECONDS_PER_DAY = 86_400L;
  private static final long MICROS_PER_DAY = SECONDS_PER_DAY * MICROS_PER_SECOND;
  private static final int DATE_SHIFT = 41;

  private PackedTime() {}

  /** Packs a date given as days since 1970-01-01. */
  public static long ofEpochDay(long epochDay) {
    LocalDate date = LocalDate.ofEpochDay(epochDay);
    return ofDate(date.getYear(), date.getMonthValue(), date.getDayOfMonth());
  }

  private static long ofDate(int year, int month, int day) {
    if (year < 0 || year > 9999) {
      throw new ValueException(
          "The year of a date must be between 0 and 9999, but is " + year + ".");
    }
    return ((year * 13L + month) << 5 | day) << DATE_SHIFT;
  }

  /** Packs microseconds since 1970-01-01 00:00:00. */
  public static long ofMicros(long micros) {
    long days = Math.floorDiv(micros, MICROS_PER_DAY);
    long rest = Math.floorMod(micros, MICROS_PER_DAY);
    long second = rest / MICROS_PER_SECOND;
    long time = (second / 3600) << 12 | (second / 60 % 60) << 6 | (second % 60);
    return ofEpochDay(days) | time << 24 | rest % MICROS_PER_SECOND;
  }

  public static long ofDateTime(LocalDateTime value) {
    return ofMicros(microsOf(value));
  }

  /**
   * Returns microseconds since 1970-01-01 00:00:00 UTC, for any supported year. The JDK's
   * conversion goes through nanoseconds, which fit in a long only from 1677 to 2262.
   */
  public static long microsOf(Instant instant) {
    return Math.addExact(
        Math.multiplyExact(instant.getEpochSecond(), MICROS_PER_SECOND), instant.getNano() / 1000);
  }

  /** Returns microseconds since 1970-01-01 00:00:00, without any time zone conversion. */
  public static long microsOf(LocalDateTime value) {
    return microsOf(value.toInstant(ZoneOffset.UTC));
  }

  /**
   * Returns the date part as days since 1970-01-01. Does not allocate.
   *
   * <p>The algorithm starts the year in March, so that the leap day comes last and the number of
   * days before a month is linear in the month (H. Hinnant, "chrono-compatible low-level date
   * algorithms").
   */
  public static int toEpochDay(long packed) {
    int date = (int) (packed >>> DATE_SHIFT);
    int day = date & 31;
    int yearMonth = date >>> 5;
    int year = yearMonth / 13;
    int month = yearMonth - year * 13;
    if (month < 1 || day < 1) {
      throw new CorruptRowException("Invalid date in the packed time " + Long.toHexString(packed));
    }
    // One more cycle of 400 years keeps this positive, so that integer division rounds down.
    int marchYear = (month <= 2 ? year - 1 : year) + 400;
    int marchMonth = month <= 2 ? month + 9 : month - 3;
    int dayOfYear = (153 * marchMonth + 2) / 5 + day - 1;

    return marchYear * 365
        + marchYear / 4
        - marchYear / 100
        + marchYear / 400
        + dayOfYear
        - (719_468 + 146_097);
  }

  /** Returns a packed value as microseconds since 1970-01-01 00:00:00. Does not allocate. */
  public static long toMicros(long packed) {
    long micro = packed & 0xFFFFFF;
    int time = (int) (packed >>> 24) & 0x1FFFF;
    long second = (time >>> 12) * 3600L + (time >>> 6 & 63) * 60L + (time & 63);
    return toEpochDay(packed) * MICROS_PER_DAY + second * MICROS_PER_SECOND + micro;
  }
}
