package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.SortKey;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntBinaryOperator;

/** Sorts row numbers without boxing them. */
public final class RowOrder {
  private RowOrder() {}

  /**
   * Returns the numbers of buffered rows, stably sorted.
   *
   * @param keys each refers to a column
   */
  public static int[] of(
      BufferedRows rows, List<SortKey> keys, HeapAllocator memory, WorkMeter meter) {
    SortKey[] order = keys.toArray(SortKey[]::new);
    Vector[] values =
        keys.stream()
            .map(key -> rows.column(((Expression.ColumnReference) key.expression()).index()))
            .toArray(Vector[]::new);
    return sorted(
        rows.count(),
        (a, b) -> {
          int sign = 0;
          for (int k = 0; sign == 0 && k < order.length; k++) {
            meter.charge(values[k].stepsToCompare(a));
            sign = TopNOperator.compareKey(order[k], values[k], a, values[k], b);
          }
          return sign;
        },
        memory);
  }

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
