package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import java.util.Arrays;
import java.util.function.IntBinaryOperator;

/** Sorts row numbers without boxing them. */
final class RowOrder {
  private RowOrder() {}

  /**
   * Returns the row numbers 0 to {@code count - 1}, stably sorted. The caller must release the
   * array's memory.
   */
  static int[] sorted(int count, IntBinaryOperator comparator, HeapAllocator memory) {
    int[] from = memory.ints(count);
    int[] to = memory.ints(count);
    Arrays.setAll(from, row -> row);
    for (int run = 1; run < count; run *= 2) {
      for (int start = 0; start < count; start += 2 * run) {
        int middle = Math.min(count, start + run);
        int end = Math.min(count, middle + run);
        for (int i = start, left = start, right = middle; i < end; i++) {
          boolean takeLeft =
              right == end
                  || (left < middle && comparator.applyAsInt(from[left], from[right]) <= 0);
          to[i] = takeLeft ? from[left++] : from[right++];
        }
      }
      int[] merged = to;
      to = from;
      from = merged;
    }
    memory.release((long) Integer.BYTES * count);
    return from;
  }
}
