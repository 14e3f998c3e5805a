package io.arrowraft.coprocessor.columnar.encoding;

import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;

/** Decodes a column's encoded values. An instance is used by one thread. */
@FunctionalInterface
public interface ValueDecoder {
  /**
   * Decodes the values at {@code rows[0..count)}, which must be in one block, into the first rows
   * of a reset vector. The value written for a NULL row is unspecified.
   */
  void decode(int[] rows, int count, Vector target);

  /** Returns the number of rows that are unpacked together, a power of two. */
  default int blockRows() {
    return RowBatch.ROWS_MAX;
  }

  /** Returns the maximum heap bytes needed to unpack a block. */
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
