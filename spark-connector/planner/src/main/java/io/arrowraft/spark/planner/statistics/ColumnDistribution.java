package io.arrowraft.spark.planner.statistics;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.planner.pushdown.ValueRanges;
import java.time.Duration;

/**
 * The distribution of a column's values at the time it was analyzed.
 *
 * @param timestamp the timestamp at which the column was read
 * @param rows the table's row count at that time, at least 1
 * @param distinct number of distinct non-NULL values, accurate to a few percent
 * @param averageBytes average length of the non-NULL values
 */
public record ColumnDistribution(
    long timestamp,
    long rows,
    long nulls,
    long distinct,
    long averageBytes,
    long longestBytes,
    ValueHistogram histogram) {
  /**
   * If distinct values exceed this fraction of the rows, their number is assumed to grow with the
   * table.
   */
  private static final double GROWING_FRACTION = 0.1;

  /** Updates need not change the row count, so a distribution also expires with age. */
  private static final long AGE_MILLIS_MAX = Duration.ofHours(1).toMillis();

  /** Limits how often a table that is being loaded is analyzed. */
  private static final long AGE_MILLIS_MIN = Duration.ofMinutes(1).toMillis();

  private static final double DRIFT_MAX = 0.2;

  /** Returns whether the column should be analyzed again, given the table's size at a timestamp. */
  boolean isStale(long rowsNow, long now) {
    long age = Timestamps.physicalMillis(now) - Timestamps.physicalMillis(timestamp);
    return age > (Math.abs(rowsNow - rows) > rows * DRIFT_MAX ? AGE_MILLIS_MIN : AGE_MILLIS_MAX);
  }

  public double nullFraction() {
    return (double) nulls / rows;
  }

  /** Estimates the number of distinct values for the table's current row count. */
  public long distinctAmong(long rowsNow) {
    return scaleDistinct(distinct, rows, rowsNow);
  }

  /** Extrapolates the distinct values of some rows to another number of rows. */
  public static long scaleDistinct(long distinct, long rows, long rowsNow) {
    return distinct > rows * GROWING_FRACTION
        ? Math.round((double) distinct / rows * rowsNow)
        : Math.min(distinct, rowsNow);
  }

  /** Returns the fraction of the table's rows that were added after the analysis. */
  public double unseenAmong(long rowsNow) {
    return rowsNow > rows ? 1 - (double) rows / rowsNow : 0;
  }

  /**
   * Estimates the fraction of rows whose value is in the given ranges. Rows added after the
   * analysis may all be above the old maximum, as with ids and timestamps, so they count toward any
   * range that extends beyond it.
   */
  public double fraction(ValueRanges values, long rowsNow) {
    double fraction = values.hasNull() ? nullFraction() : 0;
    double unseen = 0;
    for (KeyRange range : values.ranges()) {
      if (!range.equals(ValueRanges.NULL)) {
        fraction += (1 - nullFraction()) * histogram.fraction(range, distinctAmong(rowsNow));
        if (!ValueRanges.isPoint(range) && histogram.endsBefore(range.end())) {
          unseen = unseenAmong(rowsNow);
        }
      }
    }
    return Math.min(1, fraction * (1 - unseen) + unseen);
  }
}
