package io.arrowraft.coprocessor.engine.source;

import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;

/** A source of decoded rows. */
@FunctionalInterface
public interface BatchReader {
  /**
   * Replaces the contents of a batch with the next rows, which stay valid even if the source is
   * then read into other batches.
   *
   * @return false, without rows, if the source is exhausted
   */
  boolean read(RowBatch target);

  /**
   * Returns a thread-safe reader of buffered rows.
   *
   * @param order the row number for each position in the output
   */
  static BatchReader of(BufferedRows rows, IntUnaryOperator order) {
    AtomicLong taken = new AtomicLong();
    return target -> {
      long first = taken.getAndAdd(RowBatch.ROWS_MAX);
      target.count = (int) Math.max(0, Math.min(RowBatch.ROWS_MAX, rows.count() - first));
      int[] positions = new int[target.count];
      Arrays.setAll(positions, i -> order.applyAsInt((int) first + i));
      for (int c = 0; c < rows.width(); c++) {
        target.columns[c].gather(rows.column(c), positions, target.count);
      }
      return target.count > 0;
    };
  }
}
