package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.table.DataType;
import java.util.List;

/**
 * Evaluates CASE and IF, returning the value of the first true condition. Errors in conditions and
 * values that a row does not reach are ignored.
 */
final class CaseWhen implements Evaluator {
  private final List<Evaluator> arguments;
  private final Vector[] parts;
  private final Vector result;

  /**
   * @param arguments pairs of a condition and a value, followed by an optional ELSE value
   */
  CaseWhen(List<Evaluator> arguments, DataType type, HeapAllocator memory) {

    this.arguments = arguments;
    parts = new Vector[arguments.size()];
    result = Vector.of(type, memory);
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    for (int i = 0; i < parts.length; i++) {
      parts[i] = arguments.get(i).evaluate(batch);
    }
    result.reset(batch.count);
    for (int row = 0; row < batch.count; row++) {
      choose(row);
    }
    return result;
  }

  private void choose(int row) {
    int i = 0;
    for (; i + 1 < parts.length; i += 2) {
      LongVector condition = (LongVector) parts[i];
      if (!StrictOperands.inherit(result, condition, row)) {
        return;
      }
      if (!condition.isNull(row) && condition.values[row] != 0) {
        result.copyRow(row, parts[i + 1], row);
        return;
      }
    }
    if (i < parts.length) {
      result.copyRow(row, parts[i], row);
    } else {
      result.markNull(row);
    }
  }
}
