package io.arrowraft.sql.encoding;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.spark.unsafe.Platform;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Appends MySQL's integers and strings to a growing buffer. A subclass frames them as packets or
 * binlog events.
 *
 * @param <W> the subclass, which each method returns for chained calls
 */
public abstract class FieldWriter<W extends FieldWriter<W>> {
  protected byte[] buffer;

  /** The index in the buffer at which the next field starts. */
  protected int position;

  protected FieldWriter(int initialBytes) {
    this.buffer = new byte[initialBytes];
  }

  /** Returns this writer. */
  protected abstract W self();

  public final W int1(int value) {
    return integer(value, 1);
  }

  public final W int2(int value) {
    return integer(value, 2);
  }

  public final W int4(int value) {
    return integer(value, 4);
  }

  /** Writes the low bytes of an integer in little-endian order. */
  public final W integer(long value, int width) {
    int start = advance(width);
    for (int i = 0; i < width; i++) {
      buffer[start + i] = (byte) (value >> (8 * i));
    }
    return self();
  }

  /** Writes an unsigned integer in one to nine bytes. */
  public final W lengthEncoded(long value) {
    if (value < 0 || value >= 1 << 24) {
      return int1(0xFE).integer(value, 8);
    }
    if (value >= 1 << 16) {
      return int1(0xFD).integer(value, 3);
    }
    return value > 250 ? int1(0xFC).integer(value, 2) : integer(value, 1);
  }

  public final W lengthEncoded(byte[] value) {
    return lengthEncoded(value.length).bytes(value);
  }

  /** Writes a length and a string without an intermediate copy. */
  public final W lengthEncoded(UTF8String value) {
    lengthEncoded(value.numBytes());
    int start = advance(value.numBytes());
    value.writeToMemory(buffer, Platform.BYTE_ARRAY_OFFSET + (long) start);
    return self();
  }

  public final W bytes(byte[] value) {
    int start = advance(value.length);
    System.arraycopy(value, 0, buffer, start, value.length);
    return self();
  }

  public final W ascii(String value) {
    return bytes(value.getBytes(StandardCharsets.US_ASCII));
  }

  public final W zeros(int count) {
    int start = advance(count);
    Arrays.fill(buffer, start, position, (byte) 0);
    return self();
  }

  private int advance(int length) {
    int start = position;
    int end = Math.addExact(start, length);
    if (end > buffer.length) {
      buffer = Arrays.copyOf(buffer, Math.max(end, buffer.length + buffer.length / 2));
    }
    position = end;
    return start;
  }
}
