package io.arrowraft.coprocessor.engine.sort;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.parallel.ParallelTasks;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.SortKey;
import java.util.List;

/**
 * The stable sort order of buffered rows, which are not moved. It takes 8 bytes for each row, and
 * 20 more while it is computed. Immutable.
 */
public final class SortedRows {
  private final int[] rows;
  private final int[] sharedKeys;
  private final int keyCount;
  private final HeapAllocator memory;

  /**
   * Sorts the rows 0 to {@code count - 1}.
   *
   * @param values the values of each key
   */
  public SortedRows(
      List<SortKey> keys, Vector[] values, int count, HeapAllocator memory, ParallelTasks tasks) {
    SortBuffers buffers = new SortBuffers(count, memory);
    new SampleSort(keys, values, buffers, tasks).run(memory);
    memory.release(buffers.temporaryBytes());
    this.rows = buffers.rows;
    this.sharedKeys = buffers.sharedKeys;
    this.keyCount = keys.size();
    this.memory = memory;
  }

  public int keyCount() {
    return keyCount;
  }

  /** Sorts rows by keys that each refer to one of their columns. */
  public SortedRows(
      List<SortKey> keys, BufferedRows input, HeapAllocator memory, ParallelTasks tasks) {
    this(
        keys,
        keys.stream()
            .map(key -> input.column(((Expression.ColumnReference) key.expression()).index()))
            .toArray(Vector[]::new),
        input.count(),
        memory,
        tasks);
  }

  public int count() {
    return rows.length;
  }

  /** Returns the number of the row at a position of the order. */
  public int row(int position) {
    return rows[position];
  }

  /**
   * Returns the number of leading keys in which the row at a position above 0 equals its
   * predecessor. It is 1 for {@code ('Oslo', 7)} after {@code ('Oslo', 5)}.
   */
  public int sharedKeys(int position) {
    return sharedKeys[position];
  }

  /** Releases the memory of the order, which must not be used afterwards. */
  public void free() {
    memory.release(2L * Integer.BYTES * rows.length);
  }
}
