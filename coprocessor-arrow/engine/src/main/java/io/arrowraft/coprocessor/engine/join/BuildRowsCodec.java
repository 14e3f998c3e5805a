package io.arrowraft.coprocessor.engine.join;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Dictionary;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.PlanException;
import io.arrowraft.function.number.Int128;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToLongFunction;

/**
 * Encodes the rows of a build side. The format is part of the plan format. It is two to five times
 * as compact as Arrow's for keys, dates and decimals, which lets more joins fit in a request.
 *
 * <pre>
 * rows     count (int) | column ...
 * column   numbers (1 for NULL) | values
 * values   integers: numbers (low words) | numbers (high words, XOR the sign of the low word)
 *          floating point: numbers (IEEE 754 bits)
 *          strings: 0 (int) | numbers (lengths) | bytes
 *               or: dictionary size (int) | column of that many strings | numbers (codes)
 * numbers  minimum (long) | width (byte) | the offset from the minimum of each, in width bytes
 * </pre>
 *
 * <p>All integers are little endian. A sequence of equal numbers has a width of 0.
 */
public final class BuildRowsCodec {
  private BuildRowsCodec() {}

  /** Returns the encoded rows, or empty if they are too many or need more than {@code bytesMax}. */
  public static Optional<Bytes> encode(BufferedRows rows, int bytesMax, HeapAllocator memory) {
    if (rows.count() > BuildSide.ROWS_MAX || bytesMax < Integer.BYTES) {
      return Optional.empty();
    }
    Output out = new Output(bytesMax, memory);
    out.putInt(rows.count());
    for (int c = 0; c < rows.width(); c++) {
      out.putColumn(rows.column(c), rows.count());
    }
    return out.full
        ? Optional.empty()
        : Optional.of(Bytes.wrap(memory.resize(out.buffer.array(), out.buffer.position())));
  }

  private static final class Output {
    private final int bytesMax;
    private final HeapAllocator memory;
    private ByteBuffer buffer;
    private boolean full;

    Output(int bytesMax, HeapAllocator memory) {
      this.bytesMax = bytesMax;
      this.memory = memory;
      buffer = memory.buffer(0);
    }

    /** Leaves spare capacity, because a number is always written as a long. */
    private boolean reserve(long bytes) {
      full |= buffer.position() + bytes > bytesMax;
      if (!full && buffer.remaining() < bytes + Long.BYTES) {
        buffer = memory.grow(buffer, buffer.position() + bytes + Long.BYTES, buffer.position());
      }
      return !full;
    }

    void putInt(int value) {
      if (reserve(Integer.BYTES)) {
        buffer.putInt(value);
      }
    }

    void putColumn(Vector column, int count) {
      putNumbers(count, row -> column.isNull(row) ? 1 : 0);
      if (column instanceof LongVector numbers) {
        putNumbers(count, row -> numbers.values[row]);
        putNumbers(count, row -> numbers.highAt(row) ^ (numbers.values[row] >> 63));
      } else if (column instanceof DoubleVector numbers) {
        putNumbers(count, row -> Double.doubleToRawLongBits(numbers.values[row]));
      } else if (column instanceof BytesVector text && text.dictionary != null) {
        putInt(text.dictionary.size());
        putColumn(text.dictionary.entries(), text.dictionary.size());
        putNumbers(count, row -> text.codes[row]);
      } else if (column instanceof BytesVector text) {
        putInt(0);
        putNumbers(count, row -> text.lengths[row]);
        for (int row = 0; row < count && reserve(text.lengths[row]); row++) {
          buffer.put(buffer.position(), text.data, text.starts[row], text.lengths[row]);
          buffer.position(buffer.position() + text.lengths[row]);
        }
      }
    }

    private void putNumbers(int count, IntToLongFunction numbers) {
      long min = count == 0 ? 0 : numbers.applyAsLong(0);
      long max = min;
      for (int row = 1; row < count; row++) {
        long value = numbers.applyAsLong(row);
        min = Math.min(min, value);
        max = Math.max(max, value);
      }
      int width = (Long.SIZE - Long.numberOfLeadingZeros(max - min) + 7) / Byte.SIZE;
      if (reserve(Long.BYTES + 1 + (long) width * count)) {
        buffer.putLong(min).put((byte) width);
        int start = buffer.position();
        for (int row = 0; width > 0 && row < count; row++) {
          buffer.putLong(start + row * width, numbers.applyAsLong(row) - min);
        }
        buffer.position(start + width * count);
      }
    }
  }

  /** Decodes rows from an untrusted source. Malformed bytes raise a {@link PlanException}. */
  static BufferedRows decode(
      Bytes bytes, List<DataType> types, HeapAllocator memory, WorkMeter meter) {
    ByteBuffer in = ByteBuffer.wrap(bytes.unsafeArray()).order(ByteOrder.LITTLE_ENDIAN);
    require(in.remaining() >= Integer.BYTES);
    int count = in.getInt();
    require(count >= 0 && count <= BuildSide.ROWS_MAX);
    long[] scratch = memory.longs(Math.max(count, RowBatch.ROWS_MAX));
    Vector[] columns = new Vector[types.size()];
    for (int c = 0; c < columns.length; c++) {
      meter.check();
      columns[c] = column(in, types.get(c), count, true, scratch, memory);
    }
    require(!in.hasRemaining());
    memory.release((long) Long.BYTES * scratch.length);
    return new BufferedRows(columns, count, memory);
  }

  private static Vector column(
      ByteBuffer in,
      DataType type,
      int count,
      boolean allowsDictionary,
      long[] scratch,
      HeapAllocator memory) {
    Vector column = Vector.of(type, memory);
    column.reset(count);
    numbers(in, count, scratch);
    for (int row = 0; row < count; row++) {
      if (scratch[row] != 0) {
        column.markNull(row);
      }
    }
    if (column instanceof LongVector numbers) {
      numbers(in, count, numbers.values);
      numbers(in, count, scratch);
      for (int row = 0; row < count; row++) {
        long low = numbers.values[row];
        numbers.set(row, low, scratch[row] ^ (low >> 63));
        require(isInRange(numbers, row));
      }
    } else if (column instanceof DoubleVector numbers) {
      numbers(in, count, scratch);
      Arrays.setAll(numbers.values, row -> Double.longBitsToDouble(scratch[row]));
    } else {
      strings(in, (BytesVector) column, count, allowsDictionary, scratch, memory);
    }
    for (int row = 0; column.hasNulls && row < count; row++) {
      if (column.nulls[row]) {
        column.clearValue(row);
      }
    }
    return column;
  }

  /** Kernels rely on the range of a type. */
  private static boolean isInRange(LongVector numbers, int row) {
    long value = numbers.values[row];
    boolean narrow = numbers.highAt(row) == value >> 63;
    if (numbers.type instanceof DataType.Decimal decimal) {
      return decimal.fitsLong()
          ? narrow
              && value > -Int128.power(decimal.precision())
              && value < Int128.power(decimal.precision())
          : narrow || Int128.fits(numbers.bigAt(row), decimal.precision());
    }
    return narrow
        && switch (numbers.type.kind()) {
          case BOOLEAN -> value >>> 1 == 0;
          case TINYINT -> value == (byte) value;
          case SMALLINT -> value == (short) value;
          case INTEGER, DATE -> value == (int) value;
          default -> true;
        };
  }

  private static void strings(
      ByteBuffer in,
      BytesVector text,
      int count,
      boolean allowsDictionary,
      long[] scratch,
      HeapAllocator memory) {
    require(in.remaining() >= Integer.BYTES);
    int size = in.getInt();
    require(size == 0 || (allowsDictionary && size > 0 && size <= RowBatch.ROWS_MAX));
    if (size == 0) {
      numbers(in, count, scratch);
      for (int row = 0; row < count; row++) {
        require(scratch[row] >= 0 && scratch[row] <= in.remaining());
        text.set(row, in, in.position(), (int) scratch[row]);
        in.position(in.position() + (int) scratch[row]);
      }
      return;
    }
    BytesVector entries = (BytesVector) column(in, text.type, size, false, scratch, memory);
    text.useDictionary(new Dictionary(entries, size));
    numbers(in, count, text.codes);
    for (int row = 0; row < count; row++) {
      long code = text.codes[row];
      require(code >= 0 && code < size && entries.isNull((int) code) == text.isNull(row));
    }
    text.resolve(count);
  }

  private static void numbers(ByteBuffer in, int count, long[] target) {
    require(in.remaining() > Long.BYTES);
    long min = in.getLong();
    int width = in.get();
    require(width >= 0 && width <= Long.BYTES && (long) width * count <= in.remaining());
    byte[] bytes = in.array();
    int at = in.position();
    for (int row = 0; row < count; row++) {
      long offset = 0;
      for (int shift = 0; shift < width * Byte.SIZE; shift += Byte.SIZE) {
        offset |= (bytes[at++] & 0xFFL) << shift;
      }
      target[row] = min + offset;
    }
    in.position(at);
  }

  private static void require(boolean wellFormed) {
    if (!wellFormed) {
      throw new PlanException(
          PlanException.Code.MALFORMED, "The rows of a build side do not match its column types");
    }
  }
}
