package io.arrowraft.coprocessor.engine.source;

import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.table.DataType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.ShortBuffer;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.FieldVector;

/** Copies the scalar columns of a plan's Arrow result into vectors. */
public final class ArrowColumns {
  private ArrowColumns() {}

  /**
   * Replaces the contents of {@code target} with {@code count} rows, starting at {@code from}.
   *
   * @param dictionary the values that {@code source} indexes, or null if it has the values itself
   */
  public static void copy(
      FieldVector source, FieldVector dictionary, int from, int count, Vector target) {
    target.reset(count);
    if (dictionary != null) {
      ShortBuffer indices = values(source, from, count).asShortBuffer();
      ByteBuffer bytes = bytes(dictionary.getDataBuffer());
      IntBuffer offsets = bytes(dictionary.getOffsetBuffer()).asIntBuffer();
      for (int row = 0; row < count; row++) {
        if (!source.isNull(from + row)) {
          int index = Short.toUnsignedInt(indices.get(row));
          ((BytesVector) target)
              .set(row, bytes, offsets.get(index), offsets.get(index + 1) - offsets.get(index));
        }
      }
    } else if (target instanceof BytesVector text) {
      copyStrings(source, from, count, text);
    } else if (target instanceof DoubleVector numbers) {
      ByteBuffer values = values(source, from, count);
      boolean single = target.type.kind() == DataType.Kind.FLOAT;
      for (int row = 0; row < count; row++) {
        numbers.values[row] = single ? values.getFloat() : values.getDouble();
      }
    } else if (source instanceof BitVector bits) {
      for (int row = 0; row < count; row++) {
        ((LongVector) target).values[row] = bits.isNull(from + row) ? 0 : bits.get(from + row);
      }
    } else {
      copyIntegers(values(source, from, count), count, (LongVector) target);
    }
    if (source.getNullCount() > 0) {
      for (int row = 0; row < count; row++) {
        if (source.isNull(from + row)) {
          target.markNull(row);
        }
      }
    }
  }

  private static void copyStrings(FieldVector source, int from, int count, BytesVector target) {
    IntBuffer offsets = bytes(source.getOffsetBuffer()).asIntBuffer();
    int first = offsets.get(from);
    target.set(0, bytes(source.getDataBuffer()), first, offsets.get(from + count) - first);
    for (int row = 0; row < count; row++) {
      int start = offsets.get(from + row);
      target.starts[row] = start - first;
      target.lengths[row] = offsets.get(from + row + 1) - start;
    }
  }

  private static void copyIntegers(ByteBuffer source, int count, LongVector target) {
    long[] values = target.values;
    int width = source.remaining() / count;
    if (width == Long.BYTES) {
      source.asLongBuffer().get(values, 0, count);
    } else if (width == 2 * Long.BYTES) {
      for (int row = 0; row < count; row++) {
        target.set(row, source.getLong(row * width), source.getLong(row * width + Long.BYTES));
      }
    } else {
      for (int row = 0; row < count; row++) {
        values[row] =
            width == Integer.BYTES
                ? source.getInt(row * width)
                : width == Short.BYTES ? source.getShort(row * width) : source.get(row);
      }
    }
  }

  private static ByteBuffer values(FieldVector source, int from, int count) {
    int width = ((BaseFixedWidthVector) source).getTypeWidth();
    return bytes(source.getDataBuffer())
        .slice(from * width, count * width)
        .order(ByteOrder.LITTLE_ENDIAN);
  }

  private static ByteBuffer bytes(ArrowBuf buffer) {
    return buffer.nioBuffer(0, (int) buffer.capacity()).order(ByteOrder.LITTLE_ENDIAN);
  }
}
