package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.number.Int128;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * Evaluates {@code + - * / %} on decimals and integers, with the result type given by the plan.
 *
 * <p>If the bit width of a batch's largest values shows that no intermediate result can exceed 64
 * bits, the batch is computed with longs. Otherwise, each row is computed with {@link Int128}, and
 * with {@link BigDecimal} only if an intermediate result exceeds 128 bits. As in Spark, the exact
 * result is rounded once, with halves away from zero.
 */
final class DecimalArithmetic implements Evaluator {
  /** Spark fails if the integer quotient of a remainder has more digits, in any mode. */
  private static final MathContext QUOTIENT_DIGITS =
      new MathContext(DataType.DECIMAL_PRECISION_MAX + 1, RoundingMode.DOWN);

  private static final int LONG_BITS = 62;

  private final ScalarFunction function;
  private final Evaluator left;
  private final Evaluator right;
  private final int leftScale;
  private final int rightScale;
  private final DataType.Decimal type;
  private final boolean ansi;
  private final LongVector result;

  // The operands of the current row. The first one receives the result.
  private final Int128 value = new Int128();
  private final Int128 operand = new Int128();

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
    if (!computeNarrow(a, b, count)) {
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
      case DIVIDE -> divideNarrow(a.values, b.values, aBits, bBits, count);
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

  private boolean divideNarrow(long[] x, long[] y, int xBits, int yBits, int count) {
    int exponent = quotientExponent();
    if (exponent < 0 || !scalable(xBits, exponent) || yBits > LONG_BITS) {
      return false;
    }
    long factor = Int128.power(exponent);
    long[] out = result.values;
    for (int i = 0; i < count; i++) {
      if (y[i] != 0) {
        out[i] = Int128.divideHalfUp(x[i] * factor * Long.signum(y[i]), Math.abs(y[i]));
      } else if (StrictOperands.needsValue(result, i)) {
        markFailure(result, i, ansi, EvaluationError.DIVIDE_BY_ZERO);
      }
    }
    rescaleNarrow(out, type.scale(), xBits + bitsOf(exponent) + 1, count);
    return true;
  }

  /** Returns the power of ten that gives a quotient of unscaled values the scale of the result. */
  private int quotientExponent() {
    return type.scale() - leftScale + rightScale;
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
    value.set(a.values[row], a.highAt(row));
    operand.set(b.values[row], b.highAt(row));
    if (operand.isZero()
        && (function == ScalarFunction.DIVIDE || function == ScalarFunction.REMAINDER)) {
      markFailure(result, row, ansi, function.zeroDivisorError());
    } else if (!computeIn128Bits()) {
      computeBeyond128Bits(a, b, row);
    } else if (value.fitsPrecision(type.precision())) {
      result.set(row, value.low(), value.high());
    } else {
      markFailure(result, row, ansi, EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE);
    }
  }

  /** Returns false if an intermediate result does not fit. */
  private boolean computeIn128Bits() {
    if (function == ScalarFunction.DIVIDE) {
      return value.divide(operand, quotientExponent(), RoundingMode.HALF_UP);
    } else if (function == ScalarFunction.MULTIPLY) {
      return value.multiply(operand) && roundFrom(leftScale + rightScale);
    }
    int scale = Math.max(leftScale, rightScale);
    if (!value.scaleUp(scale - leftScale) || !operand.scaleUp(scale - rightScale)) {
      return false;
    } else if (function == ScalarFunction.REMAINDER) {
      value.remainder(operand);
      return roundFrom(scale);
    } else if (function == ScalarFunction.SUBTRACT) {
      operand.negate();
    }
    return value.add(operand) && roundFrom(scale);
  }

  private boolean roundFrom(int scale) {
    return value.rescale(scale, type.scale(), RoundingMode.HALF_UP);
  }

  private void computeBeyond128Bits(LongVector a, LongVector b, int row) {
    BigDecimal x = Int128.toBigDecimal(a.values[row], a.highAt(row), leftScale);
    BigDecimal y = Int128.toBigDecimal(b.values[row], b.highAt(row), rightScale);
    BigDecimal exact;
    try {
      exact =
          switch (function) {
            case ADD -> x.add(y);
            case SUBTRACT -> x.subtract(y);
            case MULTIPLY -> x.multiply(y);
            case DIVIDE -> x.divide(y, type.scale(), RoundingMode.HALF_UP);
            default -> x.remainder(y, QUOTIENT_DIGITS);
          };
    } catch (ArithmeticException longQuotient) {
      result.markError(row, EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE);
      return;
    }
    BigDecimal rounded = exact.setScale(type.scale(), RoundingMode.HALF_UP);
    if (rounded.precision() <= type.precision()) {
      result.setBig(row, rounded.unscaledValue());
    } else {
      markFailure(result, row, ansi, EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE);
    }
  }
}
