package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.table.DataType;

/** Evaluates unary minus. It overflows only for the minimum value of an integer type. */
final class Negation implements Evaluator {
  private final Evaluator argument;
  private final boolean ansi;
  private final Vector result;

  Negation(Evaluator argument, DataType type, boolean ansi, HeapAllocator memory) {

    this.argument = argument;
    this.ansi = ansi;
    result = Vector.of(type, memory);
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    int count = batch.count;
    Vector value = argument.evaluate(batch);
    StrictOperands.begin(result, value, count);
    if (value instanceof DoubleVector doubles) {
      double[] out = ((DoubleVector) result).values;
      for (int i = 0; i < count; i++) {
        out[i] = -doubles.values[i];
      }
    } else {
      negate((LongVector) value, (LongVector) result, count);
    }
    StrictOperands.finish(result, count);
    return result;
  }

  private void negate(LongVector value, LongVector out, int count) {
    if (value.wide
        || (out.type.kind() == DataType.Kind.DECIMAL && containsMinValue(value, count))) {
      for (int i = 0; i < count; i++) {
        out.setBig(i, value.bigAt(i).negate());
      }
      return;
    }
    for (int i = 0; i < count; i++) {
      out.values[i] = -value.values[i];
    }
    if (out.type.isInteger()) {
      if (out.type.kind() == DataType.Kind.BIGINT && ansi) {
        for (int i = 0; i < count; i++) {
          if (value.values[i] == Long.MIN_VALUE) {
            out.markError(i, EvaluationError.ARITHMETIC_OVERFLOW);
          }
        }
      }
      IntegerArithmetic.fitType(out, count, ansi, EvaluationError.ARITHMETIC_OVERFLOW);
    }
  }

  private static boolean containsMinValue(LongVector value, int count) {
    for (int i = 0; i < count; i++) {
      if (value.values[i] == Long.MIN_VALUE) {
        return true;
      }
    }
    return false;
  }
}
