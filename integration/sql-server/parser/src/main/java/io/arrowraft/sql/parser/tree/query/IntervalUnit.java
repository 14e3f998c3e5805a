package io.arrowraft.sql.parser.tree.query;

/**
 * A unit of time in {@code INTERVAL}, {@code EXTRACT}, {@code TIMESTAMPADD} or {@code
 * TIMESTAMPDIFF}.
 */
public enum IntervalUnit {
  MICROSECOND,
  SECOND,
  MINUTE,
  HOUR,
  DAY,
  WEEK,
  MONTH,
  QUARTER,
  YEAR,
  YEAR_MONTH,
  DAY_HOUR,
  DAY_MINUTE,
  DAY_SECOND,
  DAY_MICROSECOND,
  HOUR_MINUTE,
  HOUR_SECOND,
  HOUR_MICROSECOND,
  MINUTE_SECOND,
  MINUTE_MICROSECOND,
  SECOND_MICROSECOND;

  /** Returns whether the last field is the microsecond, as in {@code DAY_MICROSECOND}. */
  public boolean hasMicroseconds() {
    return name().endsWith("MICROSECOND");
  }
}
