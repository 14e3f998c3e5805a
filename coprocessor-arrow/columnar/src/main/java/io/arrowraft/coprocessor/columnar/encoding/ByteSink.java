package io.arrowraft.coprocessor.columnar.encoding;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A growing array of bytes; numbers are written little endian. */
public final class ByteSink {
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  public ByteSink putInt(int value) {
    withRoom(Integer.BYTES).putInt(value);
    return this;
  }

  public ByteSink putLong(long value) {
    withRoom(Long.BYTES).putLong(value);
    return this;
  }

  public ByteSink put(byte[] bytes, int from, int length) {
    withRoom(length).put(bytes, from, length);
    return this;
  }

  public ByteSink put(ByteSink other) {
    return put(other.buffer.array(), 0, other.size());
  }

  public int size() {
    return buffer.position();
  }

  public byte[] toByteArray() {
    return Arrays.copyOf(buffer.array(), size());
  }

  private ByteBuffer withRoom(int bytes) {
    if (buffer.remaining() < bytes) {
      int capacity = Math.max(Math.addExact(size(), bytes), 2 * buffer.capacity());
      buffer = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN).put(buffer.flip());
    }
    return buffer;
  }
}
