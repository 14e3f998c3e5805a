package io.arrowraft.function.time;

import static io.arrowraft.function.time.Micros.DAY;
import static io.arrowraft.table.DataType.Kind.DATE;
import static io.arrowraft.table.DataType.Kind.TIMESTAMP;
import static io.arrowraft.table.DataType.Kind.TIMESTAMP_NTZ;

import io.arrowraft.function.Scalar;
import io.arrowraft.function.SqlType;
import org.jspecify.annotations.Nullable;

/** Rounds dates and timestamps down to the start of a unit. */
public final class DateTruncation {

  private DateTruncation() {}

  /** Returns the first day of a date's week, month, quarter or year, or NULL for any other unit. */
  @Scalar("spark.trunc")
  @SqlType(DATE)
  public static @Nullable Integer truncateDate(@SqlType(DATE) int date, TruncationLevel level) {
    DateUnit unit = level.unit();
    return unit == null || unit.isShorterThan(DateUnit.WEEK) ? null : (int) unit.firstDay(date);
  }

  /** Returns the start of the unit that contains a local time. */
  @Scalar("start_of")
  @SqlType(TIMESTAMP_NTZ)
  public static long startOf(@SqlType(TIMESTAMP_NTZ) long datetime, DateUnit unit) {
    return unit.isShorterThan(DateUnit.WEEK)
        ? datetime - Math.floorMod(datetime, unit.micros())
        : unit.firstDay(DateCasts.date(datetime)) * DAY;
  }

  /** Returns the start of the unit that contains an instant, or NULL for an unknown unit. */
  @Scalar("spark.date_trunc")
  @SqlType(TIMESTAMP)
  public static @Nullable Long truncate(
      TruncationLevel level, @SqlType(TIMESTAMP) long instant, Zone zone) {
    DateUnit unit = level.unit();
    if (unit == null) {
      return null;
    }
    long offset = zone.offsetAt(instant);
    long start = startOf(instant + offset, unit);
    return unit.isShorterThan(DateUnit.WEEK)
        ? zone.toInstant(start, offset)
        : zone.toInstantOrGapEnd(start);
  }

  /**
   * Like {@code date_trunc}, but keeps the instant's offset if a week, month or year starts twice.
   * Spark does so since version 4.3, for example for November 2020 in Havana.
   */
  @Scalar("spark.date_trunc_at_offset")
  @SqlType(TIMESTAMP)
  public static @Nullable Long truncateAtOffset(
      TruncationLevel level, @SqlType(TIMESTAMP) long instant, Zone zone) {
    Long start = truncate(level, instant, zone);
    return start == null ? null : zone.toInstant(zone.toLocal(start), zone.offsetAt(instant));
  }
}
