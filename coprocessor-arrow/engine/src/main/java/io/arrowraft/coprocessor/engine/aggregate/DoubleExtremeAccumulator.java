package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.Vector;

/** MIN and MAX of FLOAT and DOUBLE values. NaN is greater than every other value. */
final class DoubleExtremeAccumulator extends Accumulator {
  private final int sign;
  private double[] best = new double[0];
  private boolean[] seen = new boolean[0];

  DoubleExtremeAccumulator(int sign, HeapAllocator memory) {
    super(memory);
    this.sign = sign;
  }

  @Override
  void grow(int groups) {
    best = memory.resize(best, groups);
    seen = memory.resize(seen, groups);
  }

  @Override
  int bytesPerGroup() {
    return Double.BYTES + 1;
  }

  @Override
  void add(Vector values, int[] groupOf, int count) {
    double[] numbers = ((DoubleVector) values).values;
    for (int i = 0; i < count; i++) {
      int group = groupOf[i];
      if (!values.nulls[i]
          && (!seen[group] || DoubleVector.compare(numbers[i], best[group]) * sign > 0)) {
        best[group] = numbers[i];
        seen[group] = true;
      }
    }
  }

  @Override
  void emit(int group, int part, Vector target, int row) {
    if (part > 0 || !seen[group]) {
      target.markNull(row);
    } else {
      ((DoubleVector) target).values[row] = best[group];
    }
  }
}
