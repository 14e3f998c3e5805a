package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.time.Duration;
import java.time.Period;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A year-month or day-time interval, such as {@code INTERVAL DAY TO SECOND}.
 *
 * <p>A year-month interval is a {@link Period} without days, stored as an INTEGER number of months.
 * A day-time interval is a {@link Duration}, stored as a BIGINT number of microseconds. A value
 * must be a multiple of the {@code end} unit, except that seconds have a fraction.
 */
public record IntervalType(Unit start, Unit end) implements DataType.Domain {
  private static final String UNIT = "(YEAR|MONTH|DAY|HOUR|MINUTE|SECOND)";
  private static final Pattern SQL =
      Pattern.compile("INTERVAL\\s+" + UNIT + "(?:\\s+TO\\s+" + UNIT + ")?");

  private static final long MICROS_PER_SECOND = 1_000_000;

  /** The fields of intervals, from largest to smallest. */
  public enum Unit {
    YEAR(12),
    MONTH(1),
    DAY(86_400 * MICROS_PER_SECOND),
    HOUR(3_600 * MICROS_PER_SECOND),
    MINUTE(60 * MICROS_PER_SECOND),
    SECOND(1);

    /** The resolution of an interval that ends with this unit, in months or microseconds. */
    private final long resolution;

    Unit(long resolution) {
      this.resolution = resolution;
    }

    private boolean isYearMonth() {
      return this == YEAR || this == MONTH;
    }
  }

  public IntervalType {
    if (start.compareTo(end) > 0 || start.isYearMonth() != end.isYearMonth()) {
      throw new SchemaException(
          "INTERVAL %s TO %s is not a valid type. Use a range within YEAR TO MONTH or DAY TO SECOND."
              .formatted(start, end));
    }
  }

  /** Parses SQL text in upper case. Returns empty if it names another type. */
  static Optional<DataType> parseInterval(String sql) {
    Matcher parts = SQL.matcher(sql);
    return parts.matches()
        ? Optional.of(
            new IntervalType(
                Unit.valueOf(parts.group(1)),
                Unit.valueOf(parts.group(parts.group(2) == null ? 1 : 2))))
        : Optional.empty();
  }

  public boolean isYearMonth() {
    return start.isYearMonth();
  }

  @Override
  public DataType storedType() {
    return isYearMonth() ? DataType.INTEGER : DataType.BIGINT;
  }

  /** Returns false, although the stored values are integers. */
  @Override
  public boolean isInteger() {
    return false;
  }

  /** Normalizes a period to years and months, and truncates a duration to microseconds. */
  @Override
  public Object canonical(String column, Object value) {
    if (!(isYearMonth() ? value instanceof Period : value instanceof Duration)) {
      return ColumnValue.reject(column, this, value);
    }
    Number stored;
    try {
      stored = toStored(value);
    } catch (ArithmeticException e) {
      throw new ValueException(
          "Column %s has type %s, and the value %s is out of range."
              .formatted(column, sql(), value),
          e);
    }
    if (stored.longValue() % end.resolution != 0
        || (value instanceof Period period && period.getDays() != 0)) {
      throw new ValueException(
          "Column %s has type %s and cannot hold %s. Round the value to whole %ss."
              .formatted(column, sql(), value, end.name().toLowerCase(Locale.ROOT)));
    }
    return ofStored(stored);
  }

  @Override
  public Number toStored(Object canonical) {
    if (canonical instanceof Period period) {
      return Math.toIntExact(period.toTotalMonths());
    }
    Duration duration = (Duration) canonical;
    // Without the carry, the seconds of the most negative values would overflow.
    long carry = duration.isNegative() ? 1 : 0;
    return Math.addExact(
        Math.multiplyExact(duration.getSeconds() + carry, MICROS_PER_SECOND),
        duration.getNano() / 1_000 - carry * MICROS_PER_SECOND);
  }

  @Override
  public Object ofStored(Object stored) {
    return isYearMonth()
        ? Period.ofMonths(((Number) stored).intValue()).normalized()
        : Duration.of(((Number) stored).longValue(), ChronoUnit.MICROS);
  }

  @Override
  public String sql() {
    return "INTERVAL " + start + (start == end ? "" : " TO " + end);
  }

  @Override
  public String toString() {
    return sql();
  }
}
