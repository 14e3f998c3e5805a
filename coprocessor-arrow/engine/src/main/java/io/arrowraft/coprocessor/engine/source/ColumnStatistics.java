package io.arrowraft.coprocessor.engine.source;

import io.arrowraft.coprocessor.engine.vector.Vector;

/**
 * What a chunk's header says of a column, hidden rows included.
 *
 * @param extremes the least value at {@link #MIN} and the greatest at {@link #MAX}, in Spark's
 *     order; never changed
 * @param minRow the first row that holds the least value; negative where all are NULL or the
 *     extremes are too long to keep
 * @param maxRow likewise for the greatest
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
