package io.arrowraft.coprocessor.engine.window;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.number.Int128;
import io.arrowraft.table.DataType;
import java.math.BigInteger;

/** {@code SUM} of integers or decimals over a frame. Only a result can overflow, not a subtotal. */
final class ExactSumColumn implements AnalyticColumn {
  private final AnalyticFrame frame;
  private final LongVector values;
  private final Limit min;
  private final Limit max;
  private final long[] lows;
  private final long[] highs;
  private final boolean[] nulls;

  /** The smallest or largest unscaled value of the result type. */
  private record Limit(long low, long high) {
    Limit(BigInteger value) {
      this(value.longValue(), value.shiftRight(Long.SIZE).longValue());
    }
  }

  ExactSumColumn(AnalyticCall.Sum call, BufferedRows input, HeapAllocator memory) {
    frame = call.frame();
    values = (LongVector) input.column(call.value().index());
    if (call.type() instanceof DataType.Decimal decimal) {
      BigInteger largest = BigInteger.TEN.pow(decimal.precision()).subtract(BigInteger.ONE);
      min = new Limit(largest.negate());
      max = new Limit(largest);
    } else {
      min = new Limit(BigInteger.valueOf(Long.MIN_VALUE));
      max = new Limit(BigInteger.valueOf(Long.MAX_VALUE));
    }
    lows = memory.longs(input.count());
    highs = memory.longs(input.count());
    nulls = memory.resize(new boolean[0], input.count());
  }

  @Override
  public void compute(PartitionCursor cursor) {
    SlidingSum sum = new SlidingSum();
    while (cursor.next()) {
      nulls[cursor.position()] = sum.moveTo(cursor) == 0;
      if (!sum.fitsResultType()) {
        throw new EvaluationException(EvaluationError.ARITHMETIC_OVERFLOW);
      }
      lows[cursor.position()] = sum.low;
      highs[cursor.position()] = sum.high;
    }
  }

  @Override
  public void read(int firstPosition, int count, Vector target) {
    target.reset(count);
    for (int i = 0; i < count; i++) {
      if (nulls[firstPosition + i]) {
        target.markNull(i);
      } else {
        ((LongVector) target).set(i, lows[firstPosition + i], highs[firstPosition + i]);
      }
    }
  }

  /** A sum in 128-bit two's complement. */
  private final class SlidingSum extends SlidingFrame {
    private long low;
    private long high;

    /** The true sum is greater by this multiple of 2<sup>128</sup>. */
    private int wraparounds;

    SlidingSum() {
      super(ExactSumColumn.this.frame, ExactSumColumn.this.values);
    }

    @Override
    void add(int row) {
      long value = values.values[row];
      low += value;
      addToHigh(values.highAt(row) + (Long.compareUnsigned(low, value) < 0 ? 1 : 0));
    }

    @Override
    void remove(int row) {
      long value = values.values[row];
      addToHigh(-values.highAt(row) - (Long.compareUnsigned(low, value) < 0 ? 1 : 0));
      low -= value;
    }

    private void addToHigh(long addend) {
      long sum = high + addend;
      if (((high ^ sum) & (addend ^ sum)) < 0) {
        wraparounds += Long.signum(addend);
      }
      high = sum;
    }

    boolean fitsResultType() {
      return wraparounds == 0
          && Int128.compare(low, high, min.low(), min.high()) >= 0
          && Int128.compare(low, high, max.low(), max.high()) <= 0;
    }
  }
}
