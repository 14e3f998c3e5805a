package io.arrowraft.coprocessor.engine.source;

import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;

/** One column of a chunk, as one execution reads it. */
public interface ColumnReader {
  ColumnStatistics statistics();

  /**
   * Resets {@code target} to the values at {@code rows[0..count)}. Bytes that it lends are good
   * until the next read.
   *
   * @param rows at least one; ascending or descending, and all of one block
   */
  void read(int[] rows, int count, Vector target);

  /**
   * Rows of a block: a power of two, at most {@link RowBatch#ROWS_MAX}. The first begins at row 0.
   */
  default int blockRows() {
    return RowBatch.ROWS_MAX;
  }

  /** Most heap bytes that the reader takes to unpack a block. */
  default int bufferBytes() {
    return 0;
  }

  /** An upper limit of the bytes of any {@code rows} values of one block; 0 for numbers. */
  default long stringBytesMax(int rows) {
    return 0;
  }
}
