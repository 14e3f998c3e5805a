package io.arrowraft.sql.binlog.event;

import io.arrowraft.sql.encoding.FieldWriter;
import java.util.Arrays;

/** A reusable buffer for the body of an event, or for a part of one. */
public final class EventBuffer extends FieldWriter<EventBuffer> {
  private static final int INITIAL_BYTES = 1_024;

  public EventBuffer() {
    super(INITIAL_BYTES);
  }

  @Override
  protected EventBuffer self() {
    return this;
  }

  /** Discards the contents. */
  public EventBuffer begin() {
    position = 0;
    return this;
  }

  /** Writes the low bytes of an integer in big-endian order. */
  public EventBuffer bigEndian(long value, int width) {
    return integer(Long.reverseBytes(value) >>> (Long.SIZE - Byte.SIZE * width), width);
  }

  /** Returns a copy of the bytes that were written since {@link #begin}. */
  public byte[] take() {
    return Arrays.copyOf(buffer, position);
  }
}
