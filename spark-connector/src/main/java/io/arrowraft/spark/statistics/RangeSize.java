package io.arrowraft.spark.statistics;

import io.arrowraft.coprocessor.read.RegionShare;
import java.util.List;

/**
 * Size of some key ranges.
 *
 * @param rows rows or index entries
 * @param bytes as they are stored; 0 if nothing is known
 * @param counted whether stores have counted all of the rows
 */
public record RangeSize(long rows, long bytes, boolean counted) {
  /** What a stored row takes beside its values: its key twice, versions, row header. */
  public static final long ROW_OVERHEAD_BYTES = 70;

  /** Of a row whose length is not known. */
  private static final long USUAL_ROW_BYTES = 150;

  public static final RangeSize NOTHING = new RangeSize(0, 0, true);

  /** By what regions have reported, which includes whatever else they hold. */
  public static RangeSize reported(List<RegionShare> regions) {
    return regions.stream()
        .map(
            each ->
                new RangeSize(
                    each.estimatedKeys() > 0
                        ? each.estimatedKeys()
                        : each.estimatedBytes() / USUAL_ROW_BYTES,
                    each.estimatedBytes(),
                    false))
        .reduce(NOTHING, RangeSize::plus);
  }

  public RangeSize plus(RangeSize other) {
    return new RangeSize(rows + other.rows, bytes + other.bytes, counted && other.counted);
  }

  /** What is left if there are at most so many rows, and all other keys are index entries. */
  public RangeSize amongEntries(long rowsMax) {
    if (rowsMax == 0 || rows <= rowsMax) {
      return this;
    }
    long left = bytes - (rows - rowsMax) * ROW_OVERHEAD_BYTES;
    return new RangeSize(rowsMax, Math.max(left, withRows(rowsMax).bytes), false);
  }

  /** Another number of rows of the same length. */
  public RangeSize withRows(long others) {
    double rowBytes = rows == 0 ? USUAL_ROW_BYTES : (double) bytes / rows;
    return new RangeSize(others, Math.max(1, Math.round(others * rowBytes)), false);
  }
}
