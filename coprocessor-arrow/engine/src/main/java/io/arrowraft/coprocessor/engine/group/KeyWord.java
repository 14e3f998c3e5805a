package io.arrowraft.coprocessor.engine.group;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.RowBatch;

/**
 * One 64-bit word of a group key, for the rows of the current batch and for all groups.
 *
 * <p>Some words are nearly always zero, such as the upper half of a {@code BIGINT UNSIGNED}. A word
 * is therefore <em>unused</em> until its rows are first set. Until then it is not hashed, compared
 * or stored.
 */
final class KeyWord {
  private final HeapAllocator memory;
  private final long[] buffer;

  /** The word of each row of the batch; null while the word is unused. */
  long[] rows;

  /** The word of each group. */
  long[] groups;

  KeyWord(HeapAllocator memory) {
    this.memory = memory;
    buffer = memory.longs(RowBatch.ROWS_MAX);
    groups = memory.longs(GroupTable.CAPACITY_MIN);
  }

  boolean isUsed() {
    return rows != null;
  }

  /** Returns the array to which the caller writes the word of each row of the batch. */
  long[] writableRows() {
    rows = buffer;
    return buffer;
  }

  long ofGroup(int group) {
    return isUsed() ? groups[group] : 0;
  }

  void ensureCapacity(int capacity) {
    if (groups.length < capacity) {
      groups = memory.resize(groups, capacity);
    }
  }
}
