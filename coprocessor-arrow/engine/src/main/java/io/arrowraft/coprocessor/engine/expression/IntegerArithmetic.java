package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.table.DataType;

/**
 * Evaluates {@code + - * %} on integers. Overflow is an error in ANSI mode and wraps around
 * otherwise.
 */
final class IntegerArithmetic implements Evaluator {
  private final ScalarFunction function;
  private final Evaluator left;
  private final Evaluator right;
  private final boolean ansi;
  private final EvaluationError overflow;
  private final LongVector result;

  IntegerArithmetic(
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
    overflow =
        switch (type.kind()) {
          case TINYINT, SMALLINT -> EvaluationError.BINARY_ARITHMETIC_OVERFLOW;
          default -> EvaluationError.ARITHMETIC_OVERFLOW;
        };
    result = new LongVector(type, memory);
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    int count = batch.count;
    LongVector a = (LongVector) left.evaluate(batch);
    LongVector b = (LongVector) right.evaluate(batch);
    StrictOperands.begin(function, result, a, b, count);
    long[] x = a.values;
    long[] y = b.values;
    long[] out = result.values;
    // The sign bit is set if any 64-bit operation overflowed.
    long overflows = 0;
    switch (function) {
      case ADD -> {
        for (int i = 0; i < count; i++) {
          long sum = x[i] + y[i];
          overflows |= (x[i] ^ sum) & (y[i] ^ sum);
          out[i] = sum;
        }
      }
      case SUBTRACT -> {
        for (int i = 0; i < count; i++) {
          long difference = x[i] - y[i];
          overflows |= (x[i] ^ y[i]) & (x[i] ^ difference);
          out[i] = difference;
        }
      }
      case MULTIPLY -> {
        for (int i = 0; i < count; i++) {
          long product = x[i] * y[i];
          overflows |= Math.multiplyHigh(x[i], y[i]) == product >> 63 ? 0 : Long.MIN_VALUE;
          out[i] = product;
        }
      }
      default -> remainders(x, y, count);
    }
    if (overflows < 0 && ansi) {
      markOverflows(x, y, count);
    }
    fitType(result, count, ansi, overflow);
    StrictOperands.finish(result, count);
    return result;
  }

  private void remainders(long[] x, long[] y, int count) {
    for (int i = 0; i < count; i++) {
      if (y[i] != 0) {
        result.values[i] = x[i] % y[i];
      } else if (StrictOperands.needsValue(result, i)) {
        if (ansi) {
          result.markError(i, EvaluationError.REMAINDER_BY_ZERO);
        } else {
          result.markNull(i);
        }
      }
    }
  }

  private void markOverflows(long[] x, long[] y, int count) {
    for (int i = 0; i < count; i++) {
      long r = result.values[i];
      boolean overflows =
          switch (function) {
            case ADD -> ((x[i] ^ r) & (y[i] ^ r)) < 0;
            case SUBTRACT -> ((x[i] ^ y[i]) & (x[i] ^ r)) < 0;
            default -> Math.multiplyHigh(x[i], y[i]) != r >> 63;
          };
      if (overflows && StrictOperands.needsValue(result, i)) {
        result.markError(i, overflow);
      }
    }
  }

  /** Returns how many bits narrower than a long an integer type is, or 0 for other types. */
  private static int unusedBits(DataType type) {
    return switch (type.kind()) {
      case TINYINT -> 56;
      case SMALLINT -> 48;
      case INTEGER -> 32;
      default -> 0;
    };
  }

  /**
   * Narrows 64-bit values to the vector's type. Out-of-range values are marked as errors if {@code
   * error} is set, and wrap around otherwise.
   */
  static void fitType(LongVector vector, int count, boolean error, EvaluationError code) {
    int shift = unusedBits(vector.type);
    if (shift == 0) {
      return;
    }
    for (int i = 0; i < count; i++) {
      long fitted = vector.values[i] << shift >> shift;
      if (fitted != vector.values[i] && error && StrictOperands.needsValue(vector, i)) {
        vector.markError(i, code);
      } else {
        vector.values[i] = fitted;
      }
    }
  }
}
