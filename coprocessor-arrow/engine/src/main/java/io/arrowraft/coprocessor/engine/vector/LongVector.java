package io.arrowraft.coprocessor.engine.vector;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.table.DataType;
import java.math.BigInteger;

/**
 * BOOLEAN (0 and 1), integers, DATE (days), timestamps (microseconds) and DECIMAL (unscaled).
 *
 * <p>A decimal vector is <em>narrow</em> while every value fits a long, whatever its declared
 * precision; it becomes <em>wide</em>, with 128-bit values in two's complement, when one does not.
 */
public final class LongVector extends Vector {
  public long[] values = new long[0];

  /** Upper halves, good only while {@link #wide}. */
  public long[] high = new long[0];

  public boolean wide;

  private int knownBits = Long.SIZE;

  public LongVector(DataType type, HeapAllocator memory) {
    super(type, memory);
  }

  @Override
  void reallocate(int capacity) {
    values = memory.resize(values, capacity);
    if (high.length > 0 || wide) {
      high = memory.resize(high, capacity);
    }
  }

  @Override
  void resetValues() {
    knownBits = Long.SIZE;
    wide = false;
  }

  @Override
  public void clearValue(int row) {
    values[row] = 0;
    if (wide) {
      high[row] = 0;
    }
  }

  /** Makes all values 128 bits wide. */
  public void widen() {
    if (wide) {
      return;
    }
    if (high.length < values.length) {
      high = memory.resize(high, values.length);
    }
    for (int i = 0; i < values.length; i++) {
      high[i] = values[i] >> 63;
    }
    wide = true;
  }

  /** Sets a value within a long. */
  public void set(int row, long value) {
    values[row] = value;
    if (wide) {
      high[row] = value >> 63;
    }
  }

  /** Sets a 128-bit value; the vector widens if it must. */
  public void set(int row, long low, long highPart) {
    if (!wide && highPart != low >> 63) {
      widen();
    }
    values[row] = low;
    if (wide) {
      high[row] = highPart;
    }
  }

  public long highAt(int row) {
    return wide ? high[row] : values[row] >> 63;
  }

  public BigInteger bigAt(int row) {
    return Int128.toBigInteger(values[row], highAt(row));
  }

  public void setBig(int row, BigInteger value) {
    set(row, value.longValue(), value.shiftRight(64).longValue());
  }

  /** Goes back to narrow if all values allow it. */
  public void narrowIfPossible(int count) {
    if (!wide) {
      return;
    }
    for (int i = 0; i < count; i++) {
      if (high[i] != values[i] >> 63) {
        return;
      }
    }
    wide = false;
  }

  /** Promises, until the next reset, that {@link #magnitudeBits} is at most {@code bits}. */
  public void boundMagnitude(int bits) {
    knownBits = bits;
  }

  /**
   * At least {@link #magnitudeBits}; the values are not looked at if their producer gave a bound.
   */
  public int magnitudeBound(int count) {
    return knownBits < Long.SIZE ? knownBits : magnitudeBits(count);
  }

  /** Bits that the largest magnitude among the first {@code count} values needs, sign left out. */
  public int magnitudeBits(int count) {
    long bits = 0;
    for (int i = 0; i < count; i++) {
      bits |= values[i] ^ (values[i] >> 63);
    }
    return Long.SIZE - Long.numberOfLeadingZeros(bits);
  }

  @Override
  public void copyValue(int row, Vector source, int from) {
    LongVector that = (LongVector) source;
    set(row, that.values[from], that.highAt(from));
  }

  @Override
  void gatherValues(Vector source, int[] positions, int count) {
    LongVector that = (LongVector) source;
    for (int i = 0; i < count; i++) {
      values[i] = that.values[positions[i]];
    }
    if (that.wide) {
      widen();
      for (int i = 0; i < count; i++) {
        high[i] = that.high[positions[i]];
      }
    }
  }

  @Override
  void keepValues(int[] positions, int count) {
    for (int i = 0; i < count; i++) {
      values[i] = values[positions[i]];
    }
    if (wide) {
      for (int i = 0; i < count; i++) {
        high[i] = high[positions[i]];
      }
    }
  }

  @Override
  public int bytesPerRow() {
    return 1 + Long.BYTES * (wide ? 2 : 1);
  }

  @Override
  public int compareValue(int row, Vector other, int otherRow) {
    LongVector that = (LongVector) other;
    return Int128.compare(values[row], highAt(row), that.values[otherRow], that.highAt(otherRow));
  }
}
