package io.arrowraft.coprocessor.engine.scan;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.source.EncodedRowBatch;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.table.encoding.RowLayout;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.row.RowShape;
import io.arrowraft.table.row.RowShapes;
import java.nio.ByteBuffer;

/**
 * Locates column values in the encoded rows of an {@link EncodedRowBatch}, using each row's column
 * layout ({@code RowShape}). Values are located only for rows that have not been filtered out.
 */
final class RawRows {
  private final RowShapes shapes;
  private final RowShape[] shapeOf;
  private EncodedRowBatch batch;
  private boolean shapesKnown;
  private boolean uniform;

  RawRows(long[] columnIds, HeapAllocator memory) {
    memory.reserve(RowShapes.heapBytes(columnIds.length));
    shapeOf = memory.resize(new RowShape[0], RowBatch.ROWS_MAX);
    shapes = new RowShapes(columnIds);
  }

  /** Starts a new batch. Row values are parsed only if a column needs them. */
  void startBatch(EncodedRowBatch next) {
    batch = next;
    shapesKnown = false;
  }

  private void findShapes() {
    ByteBuffer buffer = batch.values();
    int[] offsets = batch.valueOffsets();
    int rows = batch.rows();
    shapesKnown = true;
    uniform = true;
    for (int i = 0; i < rows; i++) {
      RowShape shape = shapes.of(buffer, offsets[i], offsets[i + 1]);
      shapeOf[i] = shape;
      uniform &= shape == shapeOf[0];
    }
  }

  EncodedRowBatch batch() {
    return batch;
  }

  /**
   * Writes the start and end offsets of a column's value for each row. If a row has no value, its
   * start is negative: {@link RowLayout#NULL} or {@link RowLayout#ABSENT}.
   *
   * @param alive the rows to examine, in ascending order
   * @return whether all rows have a value
   */
  boolean locate(int columnIndex, int[] alive, int count, int[] starts, int[] ends) {
    if (count == 0) {
      return true;
    }
    if (!shapesKnown) {
      findShapes();
    }
    if (uniform && shapeOf[0].slot(columnIndex) >= 0) {
      locateUniform(shapeOf[0], columnIndex, alive, count, starts, ends);
      return true;
    }
    ByteBuffer buffer = batch.values();
    int[] offsets = batch.valueOffsets();
    boolean all = true;
    for (int i = 0; i < count; i++) {
      int row = alive[i];
      RowShape shape = shapeOf[row];
      int slot = shape.slot(columnIndex);
      if (slot < 0) {
        starts[i] = slot;
        all = false;
      } else {
        starts[i] = shape.valueStart(buffer, offsets[row], slot);
        ends[i] = shape.valueEnd(buffer, offsets[row], slot);
        check(starts[i], ends[i], offsets[row], offsets[row + 1]);
      }
    }
    return all;
  }

  private void locateUniform(
      RowShape shape, int columnIndex, int[] alive, int count, int[] starts, int[] ends) {
    ByteBuffer buffer = batch.values();
    int[] offsets = batch.valueOffsets();
    int slot = shape.slot(columnIndex);
    for (int i = 0; i < count; i++) {
      int row = alive[i];
      int rowStart = offsets[row];
      int start = shape.valueStart(buffer, rowStart, slot);
      int end = shape.valueEnd(buffer, rowStart, slot);
      check(start, end, rowStart, offsets[row + 1]);
      starts[i] = start;
      ends[i] = end;
    }
  }

  private static void check(int start, int end, int rowStart, int rowEnd) {
    if (start < rowStart || end < start || end > rowEnd) {
      throw new CorruptRowException(
          "Invalid value offsets "
              + (start - rowStart)
              + " to "
              + (end - rowStart)
              + " in a row of "
              + (rowEnd - rowStart)
              + " bytes");
    }
  }
}
