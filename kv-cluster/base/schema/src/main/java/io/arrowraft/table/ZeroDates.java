package io.arrowraft.table;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.concurrent.TimeUnit;

/**
 * The values that stand for MySQL's zero date. They are the start of the year 0, so they sort
 * before every date that applications store, including 0001-01-01. A zero {@code TIMESTAMP} is the
 * same instant in every time zone.
 */
public final class ZeroDates {
  public static final String TEXT = "0000-00-00";
  public static final LocalDate DATE = LocalDate.of(0, 1, 1);
  public static final LocalDateTime DATETIME = DATE.atStartOfDay();
  public static final Instant TIMESTAMP = DATETIME.toInstant(ZoneOffset.UTC);

  /** The zero date in days since 1970. */
  public static final int DAYS = (int) DATE.toEpochDay();

  /** The zero date in microseconds since 1970, with or without a time zone. */
  public static final long MICROS = TimeUnit.DAYS.toMicros(DAYS);

  private ZeroDates() {}

  /** Formats a date as MySQL does. */
  public static String text(LocalDate date) {
    return date.equals(DATE) ? TEXT : date.toString();
  }
}
