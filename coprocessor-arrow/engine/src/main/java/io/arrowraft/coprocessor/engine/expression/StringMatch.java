package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.ByteRanges;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.table.DataType;

/**
 * Evaluates STARTS_WITH, ENDS_WITH and CONTAINS bytewise, which for UTF-8 is equivalent to matching
 * characters.
 */
final class StringMatch implements Evaluator {
  private final ScalarFunction function;
  private final Evaluator text;
  private final Evaluator part;
  private final LongVector result;
  private final WorkMeter meter;

  StringMatch(
      ScalarFunction function,
      Evaluator text,
      Evaluator part,
      HeapAllocator memory,
      WorkMeter meter) {
    result = new LongVector(DataType.BOOLEAN, memory);
    this.meter = meter;
    this.function = function;
    this.text = text;
    this.part = part;
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    int count = batch.count;
    BytesVector a = (BytesVector) text.evaluate(batch);
    BytesVector b = (BytesVector) part.evaluate(batch);
    StrictOperands.begin(result, a, b, count);
    for (int i = 0; i < count; i++) {
      meter.charge(a.lengths[i]);
      int slack = a.lengths[i] - b.lengths[i];
      boolean found =
          slack >= 0
              && switch (function) {
                case STARTS_WITH -> sameAt(a, b, i, 0);
                case ENDS_WITH -> sameAt(a, b, i, slack);
                default -> contains(a, b, i, slack);
              };
      result.values[i] = found ? 1 : 0;
    }
    StrictOperands.finish(result, count);
    return result;
  }

  private static boolean sameAt(BytesVector a, BytesVector b, int row, int shift) {
    return ByteRanges.same(a.data, a.starts[row] + shift, b.data, b.starts[row], b.lengths[row]);
  }

  /**
   * Searches for a substring. The search is quadratic in the worst case, so every candidate
   * position is charged to the work meter.
   */
  private boolean contains(BytesVector a, BytesVector b, int row, int slack) {
    int length = b.lengths[row];
    if (length == 0) {
      return true;
    }
    byte first = b.data.get(b.starts[row]);
    byte last = b.data.get(b.starts[row] + length - 1);
    int start = a.starts[row];
    int end = start + slack + 1;
    int candidate = ByteRanges.indexOfPair(a.data, start, end, first, last, length - 1);
    while (candidate >= 0) {
      meter.charge(length);
      if (sameAt(a, b, row, candidate - start)) {
        return true;
      }
      candidate = ByteRanges.indexOfPair(a.data, candidate + 1, end, first, last, length - 1);
    }
    return false;
  }
}
