package io.arrowraft.sql.binlog.event;

import io.arrowraft.sql.session.binlog.BinlogState;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/**
 * An event of this cluster that has no time and no position yet.
 *
 * @param type an {@link EventType}
 * @param flags the flags of its {@link EventHeader}
 */
public record BinlogEvent(int type, int flags, byte[] body) {
  public static final int CHECKSUM_BYTES = 4;

  /** Returns the size of the event with its header and checksum. */
  public int length() {
    return EventHeader.BYTES + body.length + CHECKSUM_BYTES;
  }

  /**
   * Returns the header, the body and the checksum.
   *
   * @param end the offset that follows the event; as in MySQL, it wraps around at 4 GiB
   */
  public byte[] encode(long seconds, long end) {
    ByteBuffer event = headerAndBody(seconds, end, length());
    CRC32 checksum = new CRC32();
    checksum.update(event.array(), 0, event.position());
    return event.putInt((int) checksum.getValue()).array();
  }

  /** Returns only the header and the body. */
  public byte[] encodeWithoutChecksum(long seconds, long end) {
    return headerAndBody(seconds, end, length() - CHECKSUM_BYTES).array();
  }

  private ByteBuffer headerAndBody(long seconds, long end, int length) {
    return new EventHeader(seconds, type, BinlogState.SERVER_ID, length, end, flags)
        .startEvent()
        .put(body);
  }
}
