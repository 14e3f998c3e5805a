package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.table.DataType;

/**
 * Evaluates {@code + - * / %} on FLOAT and DOUBLE. FLOAT is computed as a double and rounded once.
 * The result is identical to FLOAT arithmetic because a double has more than twice the precision.
 */
final class DoubleArithmetic implements Evaluator {
  private final ScalarFunction function;
  private final Evaluator left;
  private final Evaluator right;
  private final boolean ansi;
  private final DoubleVector result;

  DoubleArithmetic(
      ScalarFunction function,
      Evaluator left,
      Evaluator right,
      DataType type,
      boolean ansi,
      HeapAllocator memory) {

    this.function = function;
    this.left = left;
    this.right = right;
    this.ansi = ansi;
    result = new DoubleVector(type, memory);
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    int count = batch.count;
    DoubleVector a = (DoubleVector) left.evaluate(batch);
    DoubleVector b = (DoubleVector) right.evaluate(batch);
    StrictOperands.begin(function, result, a, b, count);
    double[] x = a.values;
    double[] y = b.values;
    double[] out = result.values;
    for (int i = 0; i < count; i++) {
      out[i] =
          switch (function) {
            case ADD -> x[i] + y[i];
            case SUBTRACT -> x[i] - y[i];
            case MULTIPLY -> x[i] * y[i];
            case DIVIDE -> x[i] / y[i];
            default -> x[i] % y[i];
          };
    }
    if (function == ScalarFunction.DIVIDE || function == ScalarFunction.REMAINDER) {
      markZeroDivisors(y, count);
    }
    if (result.type.kind() == DataType.Kind.FLOAT) {
      for (int i = 0; i < count; i++) {
        out[i] = (float) out[i];
      }
    }
    StrictOperands.finish(result, count);
    return result;
  }

  private void markZeroDivisors(double[] divisors, int count) {
    for (int i = 0; i < count; i++) {
      if (divisors[i] == 0 && StrictOperands.needsValue(result, i)) {
        if (ansi) {
          result.markError(i, function.zeroDivisorError());
        } else {
          result.markNull(i);
        }
      }
    }
  }
}
