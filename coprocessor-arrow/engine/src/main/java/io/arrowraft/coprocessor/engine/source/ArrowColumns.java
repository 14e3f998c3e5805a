package io.arrowraft.coprocessor.engine.source;

import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Dictionary;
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
  /**
   * A dictionary is copied with each batch, so it is kept only if its entries repeat this often.
   */
  private static final int ROWS_PER_ENTRY_MIN = 2;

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
      BytesVector text = (BytesVector) target;
      if (dictionary.getValueCount() <= count / ROWS_PER_ENTRY_MIN) {
        copyEncoded(source, dictionary, from, count, text);
      } else {
        copyDecoded(source, dictionary, from, count, text);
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

  private static void copyEncoded(
      FieldVector source, FieldVector dictionary, int from, int count, BytesVector target) {
    int nullCode = dictionary.getValueCount();
    BytesVector entries = target.resetBatchEntries(nullCode + 1);
    if (nullCode > 0) {
      copyStrings(dictionary, 0, nullCode, entries);
    }
    entries.markNull(nullCode);
    target.useDictionary(new Dictionary(entries, nullCode + 1));
    ShortBuffer indices = values(source, from, count).asShortBuffer();
    boolean hasNulls = source.getNullCount() > 0;
    for (int row = 0; row < count; row++) {
      target.codes[row] =
          hasNulls && source.isNull(from + row) ? nullCode : Short.toUnsignedInt(indices.get(row));
    }
    target.resolve(count);
  }

  private static void copyDecoded(
      FieldVector source, FieldVector dictionary, int from, int count, BytesVector target) {
    ShortBuffer indices = values(source, from, count).asShortBuffer();
    ByteBuffer bytes = bytes(dictionary.getDataBuffer());
    IntBuffer offsets = bytes(dictionary.getOffsetBuffer()).asIntBuffer();
    for (int row = 0; row < count; row++) {
      if (!source.isNull(from + row)) {
        int index = Short.toUnsignedInt(indices.get(row));
        target.set(row, bytes, offsets.get(index), offsets.get(index + 1) - offsets.get(index));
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
