package io.arrowraft.coprocessor.engine.source;

import io.arrowraft.coprocessor.engine.vector.Vector;

/**
 * The statistics of a column from a chunk's header. They include hidden rows.
 *
 * @param extremes the minimum at index {@link #MIN} and the maximum at index {@link #MAX}, in
 *     Spark's sort order; never modified
 * @param minRow the first row with the minimum value; negative if all values are NULL or the
 *     extremes are too long to store
 * @param maxRow the same for the maximum value
 */
public record ColumnStatistics(int rows, int nullCount, Vector extremes, int minRow, int maxRow) {
  public static final int MIN = 0;
  public static final int MAX = 1;

  public boolean hasExtremes() {
    return minRow >= 0;
  }

  public boolean allNull() {
    return nullCount == rows;
  }
}
