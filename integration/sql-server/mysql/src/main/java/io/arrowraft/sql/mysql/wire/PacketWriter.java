package io.arrowraft.sql.mysql.wire;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.spark.unsafe.Platform;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Encodes packets into a buffer, which is sent when it is full or flushed. Sending blocks while the
 * client does not read, which gives results their back pressure.
 */
public final class PacketWriter {
  private static final int HEADER_BYTES = 4;
  private static final int SEND_BYTES = 16 * 1_024;
  private static final int RETAINED_BYTES = 2 * SEND_BYTES;

  /** The destination of the packets. */
  @FunctionalInterface
  public interface Sink {
    void write(byte[] source, int offset, int length) throws IOException;
  }

  private final Sink sink;
  private byte[] buffer = new byte[RETAINED_BYTES];

  /** The end of the complete packets. */
  private int complete;

  private int position;
  private int sequence;

  public PacketWriter(Sink sink) {
    this.sink = sink;
  }

  /** Returns a writer that only builds byte strings, with {@link #begin} and {@link #take}. */
  public static PacketWriter detached() {
    return new PacketWriter(
        (source, offset, length) -> {
          throw new IOException("The writer has no connection");
        });
  }

  public int nextSequence() {
    return sequence;
  }

  public void setSequence(int next) {
    sequence = next;
  }

  /** Starts a packet, and discards one that was started but not ended. */
  public PacketWriter begin() {
    position = complete;
    return zeros(HEADER_BYTES);
  }

  /** Completes the packet. */
  public void end() throws IOException {
    int length = position - complete - HEADER_BYTES;
    if (length >= PacketReader.FRAGMENT_BYTES) {
      sendFragments(length);
      return;
    }
    putHeader(complete, length);
    complete = position;
    if (complete >= SEND_BYTES) {
      flush();
    }
  }

  /** Returns the payload of the started packet instead of sending it. */
  public byte[] take() {
    return Arrays.copyOfRange(buffer, complete + HEADER_BYTES, position);
  }

  private void sendFragments(int length) throws IOException {
    sink.write(buffer, 0, complete);
    // Each header overwrites the last bytes of the fragment before it, which has been sent.
    int start = complete;
    for (int left = length; left >= 0; left -= PacketReader.FRAGMENT_BYTES) {
      int fragment = Math.min(left, PacketReader.FRAGMENT_BYTES);
      putHeader(start, fragment);
      sink.write(buffer, start, HEADER_BYTES + fragment);
      start += fragment;
    }
    complete = 0;
    flush();
  }

  private void putHeader(int at, int length) {
    buffer[at] = (byte) length;
    buffer[at + 1] = (byte) (length >> 8);
    buffer[at + 2] = (byte) (length >> 16);
    buffer[at + 3] = (byte) sequence++;
  }

  /** Sends the complete packets. */
  public void flush() throws IOException {
    if (complete > 0) {
      sink.write(buffer, 0, complete);
    }
    complete = 0;
    position = 0;
    if (buffer.length > RETAINED_BYTES) {
      buffer = new byte[RETAINED_BYTES];
    }
  }

  public PacketWriter int1(int value) {
    return integer(value, 1);
  }

  public PacketWriter int2(int value) {
    return integer(value, 2);
  }

  public PacketWriter int4(int value) {
    return integer(value, 4);
  }

  /** Writes the low bytes of an integer in little-endian order. */
  public PacketWriter integer(long value, int width) {
    int start = advance(width);
    for (int i = 0; i < width; i++) {
      buffer[start + i] = (byte) (value >> (8 * i));
    }
    return this;
  }

  /** Writes the low bytes of an integer in big-endian order. */
  public PacketWriter bigEndian(long value, int width) {
    return integer(Long.reverseBytes(value) >>> (Long.SIZE - Byte.SIZE * width), width);
  }

  /** Writes an unsigned integer in one to nine bytes. */
  public PacketWriter lengthEncoded(long value) {
    if (value < 0 || value >= 1 << 24) {
      return int1(0xFE).integer(value, 8);
    }
    if (value >= 1 << 16) {
      return int1(0xFD).integer(value, 3);
    }
    return value > 250 ? int1(0xFC).integer(value, 2) : integer(value, 1);
  }

  public PacketWriter lengthEncoded(byte[] value) {
    return lengthEncoded(value.length).bytes(value);
  }

  /** Writes a length and a string without an intermediate copy. */
  public PacketWriter lengthEncoded(UTF8String value) {
    int start = lengthEncoded(value.numBytes()).advance(value.numBytes());
    value.writeToMemory(buffer, Platform.BYTE_ARRAY_OFFSET + (long) start);
    return this;
  }

  public PacketWriter bytes(byte[] value) {
    int start = advance(value.length);
    System.arraycopy(value, 0, buffer, start, value.length);
    return this;
  }

  public PacketWriter ascii(String value) {
    return bytes(value.getBytes(StandardCharsets.US_ASCII));
  }

  public PacketWriter zeros(int count) {
    int start = advance(count);
    Arrays.fill(buffer, start, position, (byte) 0);
    return this;
  }

  /** Sets a bit of the started packet, counted from the start of its payload. */
  public void setBit(int bit) {
    int at = complete + HEADER_BYTES + bit / 8;
    buffer[at] = (byte) (buffer[at] | 1 << (bit % 8));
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
