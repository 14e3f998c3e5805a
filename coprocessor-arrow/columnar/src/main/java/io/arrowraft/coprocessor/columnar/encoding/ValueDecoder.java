package io.arrowraft.coprocessor.columnar.encoding;

import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;

/** One thread's view of encoded values. */
@FunctionalInterface
public interface ValueDecoder {
  /**
   * Sets the first values of a vector that has been reset to those at {@code rows[0..count)}, which
   * are of one block. What it yields for a NULL is arbitrary.
   */
  void decode(int[] rows, int count, Vector target);

  /** Rows that are unpacked together; a power of two. */
  default int blockRows() {
    return RowBatch.ROWS_MAX;
  }

  /** Most heap bytes that it takes to unpack them. */
  default int bufferBytes() {
    return 0;
  }

  /** An upper limit of the bytes of any {@code rows} values of one block; 0 for numbers. */
  default long stringBytesMax(int rows) {
    return 0;
  }
}
