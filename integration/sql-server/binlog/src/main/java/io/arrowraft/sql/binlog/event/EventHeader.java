package io.arrowraft.sql.binlog.event;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The header with which every event starts.
 *
 * @param seconds the time of the event, since the epoch
 * @param type an {@link EventType}
 * @param length the size of the event in bytes, including the header and the checksum
 * @param end the offset after the event, or 0 if it is not part of a file. Only the lowest 32 bits
 *     are stored
 */
public record EventHeader(long seconds, int type, long serverId, int length, long end, int flags) {
  public static final int BYTES = 19;

  /** The flag of a statement whose database need not exist. */
  public static final int SUPPRESS_USE = 0x08;

  /** The flag of an event that is not part of a file. */
  public static final int ARTIFICIAL = 0x20;

  /** The flag of an event that a consumer may skip if it does not know the type. */
  public static final int IGNORABLE = 0x80;

  /** Decodes the first {@link #BYTES} bytes of an event. */
  public static EventHeader decode(byte[] event) {
    ByteBuffer in = ByteBuffer.wrap(event).order(ByteOrder.LITTLE_ENDIAN);
    long seconds = Integer.toUnsignedLong(in.getInt());
    int type = Byte.toUnsignedInt(in.get());
    long serverId = Integer.toUnsignedLong(in.getInt());
    int length = in.getInt();
    long end = Integer.toUnsignedLong(in.getInt());
    int flags = Short.toUnsignedInt(in.getShort());
    return new EventHeader(seconds, type, serverId, length, end, flags);
  }

  /** Returns a little-endian buffer for the whole event, positioned after this header. */
  ByteBuffer startEvent() {
    return ByteBuffer.allocate(length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt((int) seconds)
        .put((byte) type)
        .putInt((int) serverId)
        .putInt(length)
        .putInt((int) end)
        .putShort((short) flags);
  }
}
