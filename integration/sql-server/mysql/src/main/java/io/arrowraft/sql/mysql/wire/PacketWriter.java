package io.arrowraft.sql.mysql.wire;

import io.arrowraft.sql.encoding.FieldWriter;
import java.io.IOException;
import java.util.Arrays;

/**
 * Encodes packets into a buffer, which is sent when it is full or flushed. Sending blocks while the
 * client does not read, which gives results their back pressure.
 */
public final class PacketWriter extends FieldWriter<PacketWriter> {
  private static final int HEADER_BYTES = 4;
  private static final int SEND_BYTES = 16 * 1_024;
  private static final int RETAINED_BYTES = 2 * SEND_BYTES;

  /** The destination of the packets. */
  @FunctionalInterface
  public interface Sink {
    void write(byte[] source, int offset, int length) throws IOException;
  }

  private final Sink sink;

  /** The end of the complete packets. */
  private int complete;

  private int sequence;

  public PacketWriter(Sink sink) {
    super(RETAINED_BYTES);
    this.sink = sink;
  }

  @Override
  protected PacketWriter self() {
    return this;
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

  /** Sets a bit of the started packet, counted from the start of its payload. */
  public void setBit(int bit) {
    int at = complete + HEADER_BYTES + bit / 8;
    buffer[at] = (byte) (buffer[at] | 1 << (bit % 8));
  }
}
