package io.arrowraft.coprocessor.engine.scan;

import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.table.DataType;
import io.arrowraft.table.encoding.DecimalLayout;
import io.arrowraft.table.encoding.PackedTime;
import io.arrowraft.table.encoding.RowLayout;
import io.arrowraft.table.error.CorruptRowException;
import java.math.BigInteger;
import java.nio.ByteBuffer;

/**
 * Decodes stored values of one type into a vector, with a specialized loop for each type. The
 * values are columns of rows or parts of nested values, which have the same stored form.
 */
public final class StoredValueDecoder {
  private final DataType type;
  private final boolean unsigned;
  private final int[] starts;
  private final int[] ends;
  private final long[] pair = new long[2];
  private DecimalLayout layout;

  /**
   * Creates a decoder.
   *
   * @param starts where the caller stores the start offset of each value before it calls {@link
   *     #decode}; a value with a negative start is skipped
   * @param ends where the caller stores the end offset of each value
   */
  public StoredValueDecoder(DataType type, boolean unsigned, int[] starts, int[] ends) {
    this.type = type;
    this.unsigned = unsigned;
    this.starts = starts;
    this.ends = ends;
  }

  /**
   * Decodes {@code count} values into a vector that has been reset. Byte strings reference the
   * buffer.
   *
   * @throws CorruptRowException if a value is not valid for the type
   */
  public void decode(ByteBuffer buffer, int count, Vector target) {
    if (unsigned) {
      decodeUnsigned(buffer, count, (LongVector) target);
    } else {
      decodeValues(buffer, count, target);
    }
  }

  private void decodeValues(ByteBuffer buffer, int count, Vector target) {
    switch (type.kind()) {
      case BOOLEAN, TINYINT, SMALLINT, INTEGER, BIGINT ->
          decodeIntegers(buffer, count, ((LongVector) target).values);
      case FLOAT, DOUBLE -> decodeDoubles(buffer, count, ((DoubleVector) target).values);
      case DECIMAL -> decodeDecimals(buffer, count, (LongVector) target);
      case STRING, JSON, BINARY, ARRAY, MAP, STRUCT, VARIANT ->
          borrowBytes(buffer, count, (BytesVector) target);
      case DATE -> decodeDates(buffer, count, ((LongVector) target).values);
      case TIMESTAMP, TIMESTAMP_NTZ ->
          decodeTimestamps(buffer, count, ((LongVector) target).values);
    }
  }

  private void decodeUnsigned(ByteBuffer buffer, int count, LongVector target) {
    for (int i = 0; i < count; i++) {
      if (starts[i] >= 0) {
        target.set(i, RowLayout.readUnsigned(buffer, starts[i], ends[i]), 0);
      }
    }
  }

  private void decodeIntegers(ByteBuffer buffer, int count, long[] values) {
    for (int i = 0; i < count; i++) {
      if (starts[i] >= 0) {
        values[i] = RowLayout.readInt(buffer, starts[i], ends[i]);
      }
    }
  }

  private void decodeDoubles(ByteBuffer buffer, int count, double[] values) {
    for (int i = 0; i < count; i++) {
      if (starts[i] >= 0) {
        values[i] = RowLayout.readDouble(buffer, starts[i], ends[i]);
      }
    }
  }

  private void decodeDates(ByteBuffer buffer, int count, long[] values) {
    for (int i = 0; i < count; i++) {
      if (starts[i] >= 0) {
        values[i] = PackedTime.toEpochDay(RowLayout.readUnsigned(buffer, starts[i], ends[i]));
      }
    }
  }

  private void decodeTimestamps(ByteBuffer buffer, int count, long[] values) {
    for (int i = 0; i < count; i++) {
      if (starts[i] >= 0) {
        values[i] = PackedTime.toMicros(RowLayout.readUnsigned(buffer, starts[i], ends[i]));
      }
    }
  }

  private void borrowBytes(ByteBuffer buffer, int count, BytesVector target) {
    target.borrow(buffer);
    for (int i = 0; i < count; i++) {
      if (starts[i] >= 0) {
        target.starts[i] = starts[i];
        target.lengths[i] = ends[i] - starts[i];
      }
    }
  }

  private void decodeDecimals(ByteBuffer buffer, int count, LongVector target) {
    int scale = ((DataType.Decimal) type).scale();
    long[] values = target.values;
    for (int i = 0; i < count; i++) {
      int at = starts[i];
      if (at < 0) {
        continue;
      }
      DecimalLayout found = layoutAt(buffer, at, ends[i]);
      if (found.scale() != scale) {
        target.setBig(i, rescaled(found, buffer, at + 2, scale));
      } else if (found.fitsLong()) {
        values[i] = found.readUnscaled(buffer, at + 2);
        if (target.wide) {
          target.high[i] = values[i] >> 63;
        }
      } else {
        found.readUnscaled128(buffer, at + 2, pair, 0);
        target.set(i, pair[0], pair[1]);
      }
    }
  }

  private static BigInteger rescaled(DecimalLayout layout, ByteBuffer buffer, int at, int scale) {
    try {
      return layout.read(buffer, at).setScale(scale).unscaledValue();
    } catch (ArithmeticException e) {
      throw new CorruptRowException(
          "A stored decimal with scale "
              + layout.scale()
              + " cannot be converted to scale "
              + scale);
    }
  }

  private DecimalLayout layoutAt(ByteBuffer buffer, int at, int end) {
    if (end - at < 3) {
      throw new CorruptRowException(
          "A stored decimal is truncated: it has only " + (end - at) + " bytes");
    }
    int precision = buffer.get(at);
    int scale = buffer.get(at + 1);
    if (layout == null || layout.precision() != precision || layout.scale() != scale) {
      layout = DecimalLayout.of(precision, scale);
    }
    if (end - at - 2 != layout.size()) {
      throw new CorruptRowException(
          "A stored decimal has "
              + (end - at - 2)
              + " bytes, but "
              + layout.size()
              + " were expected");
    }
    return layout;
  }
}
