package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.function.number.Int128;

/** MIN and MAX of the types stored in a {@link LongVector}. */
final class LongExtremeAccumulator extends Accumulator {
  private final int sign;
  private long[] low = new long[0];
  private long[] high = new long[0];
  private boolean[] seen = new boolean[0];

  /**
   * Creates an accumulator for MAX if {@code sign} is 1, for MIN if it is -1, and for FIRST if it
   * is 0.
   */
  LongExtremeAccumulator(int sign, HeapAllocator memory) {
    super(memory);
    this.sign = sign;
  }

  @Override
  void grow(int groups) {
    low = memory.resize(low, groups);
    high = memory.resize(high, groups);
    seen = memory.resize(seen, groups);
  }

  @Override
  int bytesPerGroup() {
    return 2 * Long.BYTES + 1;
  }

  @Override
  void add(Vector values, int[] groupOf, int count) {
    LongVector numbers = (LongVector) values;
    for (int i = 0; i < count; i++) {
      int group = groupOf[i];
      if (!numbers.nulls[i]) {
        long value = numbers.values[i];
        long upper = numbers.highAt(i);
        if (!seen[group] || Int128.compare(value, upper, low[group], high[group]) * sign > 0) {
          low[group] = value;
          high[group] = upper;
          seen[group] = true;
        }
      }
    }
  }

  @Override
  void emit(int group, int part, Vector target, int row) {
    if (part > 0 || !seen[group]) {
      target.markNull(row);
    } else {
      ((LongVector) target).set(row, low[group], high[group]);
    }
  }
}
