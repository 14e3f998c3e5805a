package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.Int128;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.EvaluationError;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * Evaluates {@code + - * / %} on decimals and integers, with the result type given by the plan.
 *
 * <p>If the bit width of a batch's largest values shows that no intermediate result can exceed 64
 * bits, the batch is computed with longs. Otherwise, sums and products that need no rounding are
 * computed in 128 bits. All other cases use {@link BigDecimal} and round as Spark's {@code Decimal}
 * does: a product to 38 digits, a quotient to 38 fractional digits, and then to the result scale,
 * with halves rounded away from zero.
 */
final class DecimalArithmetic implements Evaluator {
  private static final MathContext CONTEXT =
      new MathContext(DataType.DECIMAL_PRECISION_MAX, RoundingMode.HALF_UP);
  private static final int LONG_BITS = 62;

  private final ScalarFunction function;
  private final Evaluator left;
  private final Evaluator right;
  private final int leftScale;
  private final int rightScale;
  private final DataType.Decimal type;
  private final boolean ansi;
  private final LongVector result;

  DecimalArithmetic(
      ScalarFunction function,
      Evaluator left,
      Evaluator right,
      int leftScale,
      int rightScale,
      DataType.Decimal type,
      boolean ansi,
      HeapAllocator memory) {

    this.function = function;
    this.left = left;
    this.right = right;
    this.leftScale = leftScale;
    this.rightScale = rightScale;
    this.type = type;
    this.ansi = ansi;
    result = new LongVector(type, memory);
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    int count = batch.count;
    LongVector a = (LongVector) left.evaluate(batch);
    LongVector b = (LongVector) right.evaluate(batch);
    StrictOperands.begin(function, result, a, b, count);
    if (!computeNarrow(a, b, count) && !computeWide(a, b, count)) {
      for (int i = 0; i < count; i++) {
        if (StrictOperands.needsValue(result, i)) {
          computeRow(a, b, i);
        } else {
          result.set(i, 0);
        }
      }
      result.narrowIfPossible(count);
    }
    StrictOperands.finish(result, count);
    return result;
  }

  /**
   * Returns whether a {@code bits}-bit number multiplied by 10 to the power of {@code exponent}
   * fits in a long.
   */
  static boolean scalable(int bits, int exponent) {
    return exponent <= 18 && bits + bitsOf(exponent) <= LONG_BITS;
  }

  private static int bitsOf(int exponent) {
    return Long.SIZE - Long.numberOfLeadingZeros(Int128.power(exponent) - 1);
  }

  private boolean computeNarrow(LongVector a, LongVector b, int count) {
    if (a.wide || b.wide) {
      return false;
    }
    // Try the vectors' recorded bit-width bounds first. That needs no pass over the values, but
    // a bound may be much larger than the actual values.
    return computeNarrow(a, b, a.magnitudeBound(count), b.magnitudeBound(count), count)
        || computeNarrow(a, b, a.magnitudeBits(count), b.magnitudeBits(count), count);
  }

  private boolean computeNarrow(LongVector a, LongVector b, int aBits, int bBits, int count) {
    return switch (function) {
      case ADD, SUBTRACT -> addNarrow(a.values, b.values, aBits, bBits, count);
      case MULTIPLY -> multiplyNarrow(a.values, b.values, aBits, bBits, count);
      default -> false;
    };
  }

  private boolean addNarrow(long[] x, long[] y, int xBits, int yBits, int count) {
    int scale = Math.max(leftScale, rightScale);
    int up = scale - leftScale;
    int down = scale - rightScale;
    if (!scalable(xBits, up) || !scalable(yBits, down)) {
      return false;
    }
    int bits = Math.max(xBits + bitsOf(up), yBits + bitsOf(down)) + 1;
    if ((type.scale() > scale && !scalable(bits, type.scale() - scale))
        || scale - type.scale() > 18) {
      return false;
    }
    long xFactor = Int128.power(up);
    long yFactor = function == ScalarFunction.ADD ? Int128.power(down) : -Int128.power(down);
    long[] out = result.values;
    if (xFactor == 1 && yFactor == 1) {
      for (int i = 0; i < count; i++) {
        out[i] = x[i] + y[i];
      }
    } else if (xFactor == 1 && yFactor == -1) {
      for (int i = 0; i < count; i++) {
        out[i] = x[i] - y[i];
      }
    } else {
      for (int i = 0; i < count; i++) {
        out[i] = x[i] * xFactor + y[i] * yFactor;
      }
    }
    rescaleNarrow(out, scale, bits, count);
    return true;
  }

  private boolean multiplyNarrow(long[] x, long[] y, int xBits, int yBits, int count) {
    int scale = leftScale + rightScale;
    int bits = xBits + yBits;
    if (bits > LONG_BITS
        || (type.scale() > scale && !scalable(bits, type.scale() - scale))
        || scale - type.scale() > 18) {
      return false;
    }
    long[] out = result.values;
    for (int i = 0; i < count; i++) {
      out[i] = x[i] * y[i];
    }
    rescaleNarrow(out, scale, bits + 1, count); // One extra bit: -4 * -4 needs five bits.
    return true;
  }

  /**
   * Computes sums and products in 128 bits. Returns false if the operation is not one of these or
   * needs rescaling.
   */
  private boolean computeWide(LongVector a, LongVector b, int count) {
    if (function == ScalarFunction.MULTIPLY) {
      if (a.wide || b.wide || type.scale() != leftScale + rightScale) {
        return false;
      }
    } else if ((function != ScalarFunction.ADD && function != ScalarFunction.SUBTRACT)
        || leftScale != rightScale
        || type.scale() != leftScale) {
      return false;
    }
    BigInteger limit = Int128.bigPower(type.precision());
    long limitLow = limit.longValue();
    long limitHigh = limit.shiftRight(Long.SIZE).longValue();
    for (int i = 0; i < count; i++) {
      if (!StrictOperands.needsValue(result, i)) {
        result.set(i, 0);
        continue;
      }
      long x = a.values[i];
      long y = b.values[i];
      long low;
      long high;
      if (function == ScalarFunction.MULTIPLY) {
        low = x * y;
        high = Math.multiplyHigh(x, y);
      } else {
        long xHigh = a.highAt(i);
        long yHigh = b.highAt(i);
        if (function == ScalarFunction.ADD) {
          low = x + y;
          high = xHigh + yHigh + (Long.compareUnsigned(low, x) < 0 ? 1 : 0);
        } else {
          low = x - y;
          high = xHigh - yHigh - (Long.compareUnsigned(x, y) < 0 ? 1 : 0);
        }
      }
      // The range check also detects 128-bit overflow: a sum is at most 2 * 10^38, so its
      // magnitude still exceeds 10^38 after wrapping.
      if (!within(low, high, limitLow, limitHigh)) {
        result.set(i, 0);
        markFailure(result, i, ansi, EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE);
      } else {
        result.set(i, low, high);
      }
    }
    result.narrowIfPossible(count);
    return true;
  }

  /** Returns whether the absolute value is below the limit. */
  private static boolean within(long low, long high, long limitLow, long limitHigh) {
    if (high >= 0) {
      return Int128.compare(low, high, limitLow, limitHigh) < 0;
    }
    long opposite = -low;
    return Int128.compare(opposite, ~high + (low == 0 ? 1 : 0), limitLow, limitHigh) < 0;
  }

  private void rescaleNarrow(long[] out, int scale, int bits, int count) {
    if (type.scale() > scale) {
      long factor = Int128.power(type.scale() - scale);
      for (int i = 0; i < count; i++) {
        out[i] *= factor;
      }
    } else if (type.scale() < scale) {
      long divisor = Int128.power(scale - type.scale());
      for (int i = 0; i < count; i++) {
        out[i] = Int128.divideHalfUp(out[i], divisor);
      }
    }
    result.boundMagnitude(bits + bitsOf(Math.max(0, type.scale() - scale)));
    fitPrecision(result, type, count, ansi, EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE);
  }

  /**
   * Marks the 64-bit values that exceed the type's precision. They become errors if {@code error}
   * is set, and NULL otherwise.
   */
  static void fitPrecision(
      LongVector vector, DataType.Decimal type, int count, boolean error, EvaluationError code) {
    if (!type.fitsLong() || vector.magnitudeBound(count) < bitsOf(type.precision())) {
      return;
    }
    long limit = Int128.power(type.precision());
    long[] values = vector.values;
    for (int i = 0; i < count; i++) {
      if ((values[i] >= limit || values[i] <= -limit) && StrictOperands.needsValue(vector, i)) {
        markFailure(vector, i, error, code);
      }
    }
  }

  static void markFailure(LongVector vector, int row, boolean error, EvaluationError code) {
    if (error) {
      vector.markError(row, code);
    } else {
      vector.markNull(row);
    }
  }

  private void computeRow(LongVector a, LongVector b, int row) {
    BigDecimal x = Int128.toBigDecimal(a.values[row], a.highAt(row), leftScale);
    BigDecimal y = Int128.toBigDecimal(b.values[row], b.highAt(row), rightScale);
    if (y.signum() == 0
        && (function == ScalarFunction.DIVIDE || function == ScalarFunction.REMAINDER)) {
      markFailure(result, row, ansi, EvaluationError.ofZeroDivisor(function));
      return;
    }
    BigDecimal value;
    try {
      value =
          switch (function) {
            case ADD -> x.add(y);
            case SUBTRACT -> x.subtract(y);
            case MULTIPLY -> x.multiply(y, CONTEXT);
            case DIVIDE -> x.divide(y, DataType.DECIMAL_PRECISION_MAX, RoundingMode.HALF_UP);
            default -> x.remainder(y, CONTEXT);
          };
    } catch (ArithmeticException e) {
      // A remainder whose integer quotient has more than 38 digits; Spark fails as well.
      result.markError(row, EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE);
      return;
    }
    setRounded(result, type, row, value, ansi, EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE);
  }

  /**
   * Sets a row to the value rounded to the type's scale. If the value exceeds the type's precision,
   * the row becomes an error if {@code error} is set, and NULL otherwise.
   */
  static void setRounded(
      LongVector vector,
      DataType.Decimal type,
      int row,
      BigDecimal value,
      boolean error,
      EvaluationError code) {
    BigDecimal rounded = value.setScale(type.scale(), RoundingMode.HALF_UP);
    if (rounded.precision() > type.precision()) {
      vector.set(row, 0);
      markFailure(vector, row, error, code);
    } else {
      vector.setBig(row, rounded.unscaledValue());
    }
  }
}
