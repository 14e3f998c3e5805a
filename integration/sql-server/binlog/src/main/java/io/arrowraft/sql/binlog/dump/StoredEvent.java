package io.arrowraft.sql.binlog.dump;

import io.arrowraft.sql.binlog.event.BinlogEvent;
import io.arrowraft.sql.binlog.event.EventHeader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * An event that was read from the stored binlog.
 *
 * @param bytes the header, the body and the checksum
 */
record StoredEvent(int type, byte[] bytes) {
  /** A byte of flags and a UUID precede the number. */
  private static final int GTID_NUMBER_AT = EventHeader.BYTES + 1 + 2 * Long.BYTES;

  /** Returns the transaction number of a GTID event. */
  long gtidNumber() {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getLong(GTID_NUMBER_AT);
  }

  /** Returns the message of the event that marks a gap. */
  String gapReason() {
    int length = bytes.length - EventHeader.BYTES - BinlogEvent.CHECKSUM_BYTES;
    return new String(bytes, EventHeader.BYTES, length, StandardCharsets.UTF_8);
  }
}
