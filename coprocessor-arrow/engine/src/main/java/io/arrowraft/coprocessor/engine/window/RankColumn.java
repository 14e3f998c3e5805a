package io.arrowraft.coprocessor.engine.window;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import java.util.function.ToDoubleFunction;

/** A function that depends only on the position of a row among its partition and its peers. */
final class RankColumn implements AnalyticColumn {
  private final ToDoubleFunction<PartitionCursor> function;

  /** A double represents every INTEGER result exactly. */
  private final double[] results;

  RankColumn(ToDoubleFunction<PartitionCursor> function, int rows, HeapAllocator memory) {
    this.function = function;
    results = memory.resize(new double[0], rows);
  }

  @Override
  public void compute(PartitionCursor cursor) {
    while (cursor.next()) {
      results[cursor.position()] = function.applyAsDouble(cursor);
    }
  }

  @Override
  public void read(int firstPosition, int count, Vector target) {
    target.reset(count);
    if (target instanceof LongVector integers) {
      for (int i = 0; i < count; i++) {
        integers.values[i] = (long) results[firstPosition + i];
      }
    } else {
      System.arraycopy(results, firstPosition, ((DoubleVector) target).values, 0, count);
    }
  }
}
