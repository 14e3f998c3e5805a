package io.arrowraft.coprocessor.engine.sort;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;

/** The arrays of one sort. Each has an element for each position in the result. */
final class SortBuffers {
  /** The row numbers. */
  final int[] rows;

  /** See {@link SortedRows#sharedKeys}. */
  final int[] sharedKeys;

  /** The word of each row's normalized key that is being sorted by. */
  final long[] words;

  final int[] spareRows;
  final long[] spareWords;

  SortBuffers(int count, HeapAllocator memory) {
    rows = memory.ints(count);
    sharedKeys = memory.ints(count);
    words = memory.longs(count);
    spareRows = memory.ints(count);
    spareWords = memory.longs(count);
  }

  /** Returns the size of the arrays that are not part of the result. */
  long temporaryBytes() {
    return (2L * Long.BYTES + Integer.BYTES) * rows.length;
  }
}
