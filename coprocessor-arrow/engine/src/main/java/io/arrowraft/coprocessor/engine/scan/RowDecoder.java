package io.arrowraft.coprocessor.engine.scan;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.source.EncodedRowBatch;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.ScanColumn;
import java.util.Arrays;
import java.util.List;

/** Decodes stored rows into vectors, one column at a time. */
public final class RowDecoder {
  private final ColumnDecoder[] decoders;
  private final RawRows rows;

  public RowDecoder(List<ScanColumn> columns, HeapAllocator memory) {
    int[] starts = memory.ints(RowBatch.ROWS_MAX);
    int[] ends = memory.ints(RowBatch.ROWS_MAX);
    decoders = new ColumnDecoder[columns.size()];
    Arrays.setAll(decoders, i -> new ColumnDecoder(columns.get(i), i, memory, starts, ends));
    rows = new RawRows(columns.stream().mapToLong(ScanColumn::columnId).toArray(), memory);
  }

  /** Starts a new batch of at most {@link RowBatch#ROWS_MAX} rows. */
  public void startBatch(EncodedRowBatch next) {
    if (next.rows() > RowBatch.ROWS_MAX) {
      throw new IllegalStateException(
          "The source returned "
              + next.rows()
              + " rows, but at most "
              + RowBatch.ROWS_MAX
              + " were requested");
    }
    rows.startBatch(next);
  }

  /**
   * Decodes one column of the rows {@code alive[0..count)} into {@code target}, replacing its
   * contents. String values reference the batch's buffer.
   *
   * @throws io.arrowraft.table.error.CorruptRowException if a stored value is not valid for the
   *     column's type
   */
  public void decode(int column, int[] alive, int count, Vector target) {
    decoders[column].decode(rows, alive, count, target);
  }
}
