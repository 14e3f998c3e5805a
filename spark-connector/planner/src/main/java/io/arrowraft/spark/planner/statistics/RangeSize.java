package io.arrowraft.spark.planner.statistics;

import io.arrowraft.coprocessor.read.RegionSlice;
import java.util.List;

/**
 * The size of a set of key ranges.
 *
 * @param rows number of rows or index entries
 * @param bytes stored size; 0 if unknown
 * @param counted whether the row count is exact
 */
public record RangeSize(long rows, long bytes, boolean counted) {
  /**
   * Storage overhead of a row in addition to its values: two copies of the key, version information
   * and the row header.
   */
  public static final long ROW_OVERHEAD_BYTES = 70;

  /** Assumed size of a row whose length is unknown. */
  private static final long DEFAULT_ROW_BYTES = 150;

  public static final RangeSize NOTHING = new RangeSize(0, 0, true);

  /** Returns the size that the regions have reported, which includes any other keys in them. */
  public static RangeSize reported(List<RegionSlice> regions) {
    return regions.stream()
        .map(
            each ->
                new RangeSize(
                    each.estimatedKeys() > 0
                        ? each.estimatedKeys()
                        : each.estimatedBytes() / DEFAULT_ROW_BYTES,
                    each.estimatedBytes(),
                    false))
        .reduce(NOTHING, RangeSize::plus);
  }

  public RangeSize plus(RangeSize other) {
    return new RangeSize(rows + other.rows, bytes + other.bytes, counted && other.counted);
  }

  /** Caps the row count, treating the remaining keys as index entries. */
  public RangeSize withoutIndexEntries(long rowsMax) {
    if (rowsMax == 0 || rows <= rowsMax) {
      return this;
    }
    long left = bytes - (rows - rowsMax) * ROW_OVERHEAD_BYTES;
    return new RangeSize(rowsMax, Math.max(left, withRows(rowsMax).bytes), false);
  }

  /** Returns the size of a different number of rows with the same average length. */
  public RangeSize withRows(long rowCount) {
    double rowBytes = rows == 0 ? DEFAULT_ROW_BYTES : (double) bytes / rows;
    return new RangeSize(rowCount, Math.max(1, Math.round(rowCount * rowBytes)), false);
  }
}
