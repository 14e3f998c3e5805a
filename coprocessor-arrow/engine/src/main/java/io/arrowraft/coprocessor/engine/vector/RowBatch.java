package io.arrowraft.coprocessor.engine.vector;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.table.DataType;
import java.util.Arrays;
import java.util.List;

/**
 * A batch of rows passed between operators. The vectors are valid until the operator that produced
 * them runs again.
 */
public final class RowBatch {
  /** Maximum number of rows per batch, small enough for the columns to stay in the CPU caches. */
  public static final int ROWS_MAX = 1024;

  public final Vector[] columns;
  public int count;

  public RowBatch(int columnCount) {
    columns = new Vector[columnCount];
  }

  /** Creates a batch that owns a vector of each type. */
  public static RowBatch of(List<DataType> types, HeapAllocator memory) {
    RowBatch batch = new RowBatch(types.size());
    Arrays.setAll(batch.columns, c -> Vector.of(types.get(c), memory));
    return batch;
  }

  /** Returns a column with any dictionary codes resolved, so that its values can be read. */
  public Vector resolved(int column) {
    if (columns[column] instanceof BytesVector text) {
      text.resolve(count);
    }
    return columns[column];
  }
}
