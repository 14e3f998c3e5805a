package io.arrowraft.function.time;

import java.util.Optional;
import java.util.stream.Stream;

/** The units of differences, additions and truncations, from the shortest to the longest. */
public enum DateUnit {
  MICROSECOND(1, 0),
  MILLISECOND(Micros.MILLISECOND, 0),
  SECOND(Micros.SECOND, 0),
  MINUTE(Micros.MINUTE, 0),
  HOUR(Micros.HOUR, 0),
  DAY(Micros.DAY, 0),
  WEEK(7 * Micros.DAY, 0),
  MONTH(31 * Micros.DAY, 1),
  QUARTER(92 * Micros.DAY, 3),
  YEAR(366 * Micros.DAY, 12);

  private final long micros;
  private final int months;

  DateUnit(long micros, int months) {
    this.micros = micros;
    this.months = months;
  }

  /** Returns the unit with a name in any letter case. */
  public static Optional<DateUnit> named(String name) {
    return Stream.of(values()).filter(unit -> unit.name().equalsIgnoreCase(name)).findFirst();
  }

  /** Returns the length in microseconds. For a unit of months, this is the greatest length. */
  public long micros() {
    return micros;
  }

  /** Returns the length in months, which is 0 for a unit of fixed length. */
  public int months() {
    return months;
  }

  public boolean isShorterThan(DateUnit other) {
    return micros < other.micros;
  }

  /** Returns the first day of the unit that contains a date. A week starts on Monday. */
  long firstDay(int date) {
    if (months == 0) {
      return this == WEEK ? (long) date - EpochDays.weekday(date) : date;
    }
    long month = EpochDays.monthNumber(date);
    return EpochDays.startOfMonth(month - Math.floorMod(month, months));
  }
}
