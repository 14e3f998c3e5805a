package io.arrowraft.sql.binlog.event;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.session.binlog.BinlogFile;
import io.arrowraft.sql.session.binlog.BinlogState;
import io.arrowraft.table.error.ValueException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;

/** Encodes the events of MySQL's binlog, version 4, with CRC-32 checksums. Not thread-safe. */
final class EventEncoder {
  // Event types.
  static final int QUERY = 2;
  static final int ROTATE = 4;
  static final int FORMAT_DESCRIPTION = 15;
  static final int XID = 16;
  static final int TABLE_MAP = 19;

  /** The number of MySQL's incident event. It holds only a message, and is never sent. */
  static final int GAP = 26;

  static final int HEARTBEAT = 27;
  static final int WRITE_ROWS = 30;
  static final int UPDATE_ROWS = 31;
  static final int DELETE_ROWS = 32;
  static final int GTID = 33;
  static final int PREVIOUS_GTIDS = 35;

  // Flags of the header.
  static final int SUPPRESS_USE = 0x08;
  static final int ARTIFICIAL = 0x20;

  static final int HEADER_BYTES = 19;
  static final int CHECKSUM_BYTES = 4;

  private static final int TYPE_AT = 4;
  private static final int LENGTH_AT = 9;
  private static final int END_AT = 13;
  private static final int GTID_NUMBER_AT = HEADER_BYTES + 17;
  private static final int VERSION = 80_400;
  private static final int VERSION_BYTES = 50;
  private static final int CRC32_ALGORITHM = 1;
  private static final int LOGICAL_CLOCK = 2;

  /** The length of the fixed part of each type of event, starting with type 1. */
  private static final byte[] FIXED_LENGTHS =
      HexFormat.of()
          .parseHex(
              "000d0008000000000400040000006200041a08000000080808020000000a0a0a2a2a001234000a2800");

  // The status variables of a query: their codes, and their values.
  private static final int Q_OPTIONS = 0;
  private static final int Q_SQL_MODE = 1;
  private static final int Q_CHARACTER_SETS = 4;
  private static final int Q_TIME_ZONE = 5;
  private static final int Q_EXPLICIT_TIMESTAMP_DEFAULTS = 16;
  private static final int NO_FOREIGN_KEY_CHECKS = 1 << 26;
  private static final long NO_AUTO_VALUE_ON_ZERO = 1 << 19;
  private static final long STRICT_TRANS_TABLES = 1 << 21;
  private static final String UTC = "+00:00";

  private final PacketWriter out = PacketWriter.detached();
  private final byte[] querySettings = querySettings();

  /** An event without its header and checksum. */
  record Event(int type, int flags, byte[] body) {
    int length() {
      return HEADER_BYTES + body.length + CHECKSUM_BYTES;
    }

    /**
     * Returns the whole event.
     *
     * @param end the offset that follows the event; as in MySQL, it wraps around at 4 GiB
     */
    byte[] encode(long seconds, long end, boolean checksum) {
      ByteBuffer event = littleEndian(new byte[length() - (checksum ? 0 : CHECKSUM_BYTES)]);
      event.putInt((int) seconds).put((byte) type).putInt(BinlogState.SERVER_ID);
      event.putInt(event.capacity()).putInt((int) end).putShort((short) flags).put(body);
      if (checksum) {
        CRC32 crc = new CRC32();
        crc.update(event.array(), 0, event.position());
        event.putInt((int) crc.getValue());
      }
      return event.array();
    }
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  static int typeOf(byte[] event) {
    return event[TYPE_AT];
  }

  static int lengthOf(byte[] header) {
    return littleEndian(header).getInt(LENGTH_AT);
  }

  static int endOf(byte[] header) {
    return littleEndian(header).getInt(END_AT);
  }

  static long numberOf(byte[] gtid) {
    return littleEndian(gtid).getLong(GTID_NUMBER_AT);
  }

  static String reasonOf(byte[] gap) {
    return new String(
        gap, HEADER_BYTES, gap.length - HEADER_BYTES - CHECKSUM_BYTES, StandardCharsets.UTF_8);
  }

  static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private Event event(int type) {
    return new Event(type, 0, out.take());
  }

  /**
   * The creation time is 0, because a replica treats any other value as a restart of its source.
   */
  Event formatDescription() {
    out.begin().int2(4).bytes(Arrays.copyOf(utf8("8.4.0-Arrowraft"), VERSION_BYTES)).int4(0);
    out.int1(HEADER_BYTES).bytes(FIXED_LENGTHS).int1(CRC32_ALGORITHM);
    return event(FORMAT_DESCRIPTION);
  }

  Event previousGtids(UUID source, long last) {
    out.begin().integer(Math.min(1, last), 8);
    if (last > 0) {
      uuid(source).integer(1, 8).integer(1, 8).integer(last + 1, 8);
    }
    return event(PREVIOUS_GTIDS);
  }

  /**
   * Each transaction depends on its predecessor. Its length is not known in advance.
   *
   * @param statement whether it is a statement. A replica lowers the isolation level for rows, and
   *     fails if it then skips a statement
   */
  Event gtid(UUID source, long number, Timestamp commit, boolean statement) {
    out.begin().int1(statement ? 1 : 0);
    uuid(source).integer(number, 8).int1(LOGICAL_CLOCK).integer(number - 1, 8).integer(number, 8);
    out.integer(TimeUnit.MILLISECONDS.toMicros(commit.physicalMillis()), 7)
        .lengthEncoded(0)
        .int4(VERSION);
    return event(GTID);
  }

  private PacketWriter uuid(UUID source) {
    return out.bigEndian(source.getMostSignificantBits(), 8)
        .bigEndian(source.getLeastSignificantBits(), 8);
  }

  /** The mode accepts zero dates, but no conversion that loses data. */
  private byte[] querySettings() {
    int collation = ClientCharset.UTF8.collation();
    return out.begin()
        .int1(Q_OPTIONS)
        .int4(NO_FOREIGN_KEY_CHECKS)
        .int1(Q_SQL_MODE)
        .integer(STRICT_TRANS_TABLES | NO_AUTO_VALUE_ON_ZERO, 8)
        .int1(Q_CHARACTER_SETS)
        .int2(collation)
        .int2(collation)
        .int2(collation)
        .int1(Q_TIME_ZONE)
        .lengthEncoded(utf8(UTC))
        .int1(Q_EXPLICIT_TIMESTAMP_DEFAULTS)
        .int1(1)
        .take();
  }

  /** Returns a statement. With {@link #SUPPRESS_USE}, its database need not exist. */
  Event query(String database, String sql, int flags) {
    byte[] name = utf8(database);
    // The thread id, the execution time and the error code are 0.
    out.begin()
        .zeros(8)
        .int1(nameLength(name))
        .zeros(2)
        .int2(querySettings.length)
        .bytes(querySettings);
    return new Event(QUERY, flags, out.bytes(name).zeros(1).bytes(utf8(sql)).take());
  }

  static int nameLength(byte[] name) {
    if (name.length > 255) {
      throw new ValueException("a name is too long for MySQL");
    }
    return name.length;
  }

  Event xid(long id) {
    out.begin().integer(id, 8);
    return event(XID);
  }

  Event rotate(long file, long offset, int flags) {
    return new Event(
        ROTATE, flags, out.begin().integer(offset, 8).ascii(BinlogFile.nameOf(file)).take());
  }
}
