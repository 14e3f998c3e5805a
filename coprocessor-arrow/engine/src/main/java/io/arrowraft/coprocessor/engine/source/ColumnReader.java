package io.arrowraft.coprocessor.engine.source;

import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;

/** Reads one column of a chunk for one execution. */
public interface ColumnReader {
  ColumnStatistics statistics();

  /**
   * Reads the values at {@code rows[0..count)} into {@code target}, replacing its contents.
   * Borrowed bytes are valid until the next read.
   *
   * @param rows one or more rows of the same block, in ascending or descending order
   */
  void read(int[] rows, int count, Vector target);

  /**
   * Returns the number of rows per block: a power of two, at most {@link RowBatch#ROWS_MAX}. The
   * first block starts at row 0.
   */
  default int blockRows() {
    return RowBatch.ROWS_MAX;
  }

  /** Returns the maximum heap bytes that the reader needs to unpack a block. */
  default int bufferBytes() {
    return 0;
  }

  /**
   * Returns an upper bound on the total bytes of any {@code rows} values in one block, or 0 for
   * numeric columns.
   */
  default long stringBytesMax(int rows) {
    return 0;
  }
}
