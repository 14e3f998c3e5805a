package io.arrowraft.coprocessor.engine.window;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;

/**
 * {@code SUM} of doubles over a frame. Subtracting a value does not undo its rounding, so the sum
 * starts over whenever the start of the frame moves, as in Spark and MySQL.
 */
class DoubleSumColumn implements AnalyticColumn {
  private final AnalyticFrame frame;
  private final DoubleVector values;
  private final double[] sums;
  private final int[] valueCounts;

  DoubleSumColumn(
      Expression.ColumnReference value,
      AnalyticFrame frame,
      BufferedRows input,
      HeapAllocator memory) {
    this.frame = frame;
    values = (DoubleVector) input.column(value.index());
    sums = memory.resize(new double[0], input.count());
    valueCounts = memory.ints(input.count());
  }

  @Override
  public final void compute(PartitionCursor cursor) {
    int start = 0;
    int end = 0;
    double sum = 0;
    int valueCount = 0;
    while (cursor.next()) {
      if (cursor.startOf(frame) != start) {
        cursor.charge(end - start);
        start = cursor.startOf(frame);
        end = start;
        sum = 0;
        valueCount = 0;
      }
      for (int newEnd = cursor.endOf(frame); end < newEnd; end++) {
        int row = cursor.rowAt(end);
        if (!values.isNull(row)) {
          sum += values.values[row];
          valueCount++;
        }
      }
      sums[cursor.position()] = sum;
      valueCounts[cursor.position()] = valueCount;
    }
  }

  double result(double sum, int valueCount) {
    return sum;
  }

  @Override
  public final void read(int firstPosition, int count, Vector target) {
    target.reset(count);
    for (int i = 0; i < count; i++) {
      int valueCount = valueCounts[firstPosition + i];
      if (valueCount == 0) {
        target.markNull(i);
      } else {
        ((DoubleVector) target).values[i] = result(sums[firstPosition + i], valueCount);
      }
    }
  }

  /** {@code AVG} of doubles over a frame. */
  static final class Average extends DoubleSumColumn {
    Average(AnalyticCall.Average call, BufferedRows input, HeapAllocator memory) {
      super(call.value(), call.frame(), input, memory);
    }

    @Override
    double result(double sum, int valueCount) {
      return sum / valueCount;
    }
  }
}
