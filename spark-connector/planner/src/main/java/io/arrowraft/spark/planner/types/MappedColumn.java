package io.arrowraft.spark.planner.types;

import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.table.ZeroDates;
import io.arrowraft.table.error.ValueException;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts single values of a column between their stored form and the form that Spark sees. Both
 * have their canonical Java classes. Scans have the stores apply the same conversion instead.
 * Serialized and sent to executors.
 *
 * @param conversion null if Spark sees the stored type
 * @param hidesZeroDates whether Spark sees NULL for a zero date
 * @param fractionDigits the digits of a second that the declared type has, from 0 to 6
 */
public record MappedColumn(
    String name,
    @Nullable TypeConversion conversion,
    boolean hidesZeroDates,
    int fractionDigits,
    ZoneId zone)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final Short ZERO_YEAR = 0;
  private static final Set<Object> ZERO_DATES =
      Set.of(ZeroDates.DATE, ZeroDates.DATETIME, ZeroDates.TIMESTAMP, ZERO_YEAR);
  private static final Duration TIME_MAX = Duration.parse("PT838H59M59S");
  private static final int NANOSECOND_DIGITS = 9;

  /** Returns whether Spark may see other values than the stored ones. */
  public boolean changesValues() {
    return conversion != null || hidesZeroDates;
  }

  /**
   * Returns whether each value that is not NULL in Spark has the stored number of days or
   * microseconds.
   */
  public boolean keepsRepresentation() {
    return conversion == null
        || (conversion == TypeConversion.SESSION_TIMESTAMP
            && zone.normalized().equals(ZoneOffset.UTC));
  }

  /** Returns whether two stored values may be equal in Spark. */
  public boolean mergesValues() {
    // A local time that the zone skips becomes the same instant as a later one.
    return conversion == TypeConversion.BOOLEAN
        || (conversion == TypeConversion.SESSION_TIMESTAMP && !zone.getRules().isFixedOffset());
  }

  /** Returns what Spark sees for a stored value or null. */
  public @Nullable Object toSpark(@Nullable Object stored) {
    return stored == null || (hidesZeroDates && ZERO_DATES.contains(stored))
        ? null
        : toWritten(stored);
  }

  /** Returns the value that Spark must write in order to store a value, even a zero date. */
  Object toWritten(Object stored) {
    return conversion == null ? stored : conversion.toSpark(stored, zone);
  }

  /**
   * Returns the value to store for one of Spark's, or null for null. Rounds fractional seconds as
   * MySQL does.
   *
   * @throws IllegalArgumentException if the column has no such value
   */
  public @Nullable Object toStored(@Nullable Object value) {
    if (value == null) {
      return null;
    }
    Object stored;
    try {
      stored = rounded(conversion == null ? value : conversion.toStored(value, zone));
    } catch (ValueException invalid) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Invalid value for column " + name + ": " + invalid.getMessage(),
          invalid);
    }
    if (stored instanceof Duration time && time.abs().compareTo(TIME_MAX) > 0) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Column %s has type TIME and cannot hold %s. Write a timestamp on 1970-01-01, or less than 839 hours as an interval with option '%s' = 'time'."
              .formatted(name, value, ConnectorOption.NATIVE_TYPES));
    }
    return stored;
  }

  private Object rounded(Object value) {
    if (value instanceof Instant instant) {
      return instant.plusNanos(roundingOf(instant.getNano()));
    }
    if (value instanceof LocalDateTime local) {
      return local.plusNanos(roundingOf(local.getNano()));
    }
    if (value instanceof Duration time) {
      long awayFromZero = roundingOf(time.abs().getNano());
      return time.plusNanos(time.isNegative() ? -awayFromZero : awayFromZero);
    }
    return value;
  }

  /** Returns the nanoseconds to add in order to round a fraction of a second half up. */
  private long roundingOf(int nanos) {
    long unit = (long) Math.pow(10, NANOSECOND_DIGITS - fractionDigits);
    long excess = nanos % unit;
    return 2 * excess < unit ? -excess : unit - excess;
  }
}
