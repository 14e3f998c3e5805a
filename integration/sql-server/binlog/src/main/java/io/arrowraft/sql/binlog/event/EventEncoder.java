package io.arrowraft.sql.binlog.event;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.session.binlog.BinlogFile;
import io.arrowraft.table.error.ValueException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Encodes the bodies of all events other than table maps and rows. Not thread-safe. */
public final class EventEncoder {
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

  private final EventBuffer out = new EventBuffer();
  private final byte[] querySettings = querySettings();

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private BinlogEvent event(int type) {
    return new BinlogEvent(type, 0, out.take());
  }

  /**
   * The creation time is 0, because a replica treats any other value as a restart of its source.
   */
  public BinlogEvent formatDescription() {
    out.begin().int2(4).bytes(Arrays.copyOf(utf8("8.4.0-Arrowraft"), VERSION_BYTES)).int4(0);
    out.int1(EventHeader.BYTES).bytes(FIXED_LENGTHS).int1(CRC32_ALGORITHM);
    return event(EventType.FORMAT_DESCRIPTION);
  }

  public BinlogEvent previousGtids(UUID source, long last) {
    out.begin().integer(Math.min(1, last), 8);
    if (last > 0) {
      uuid(source).integer(1, 8).integer(1, 8).integer(last + 1, 8);
    }
    return event(EventType.PREVIOUS_GTIDS);
  }

  /**
   * Each transaction depends on its predecessor. Its length is not known in advance.
   *
   * @param statement whether it is a statement. A replica lowers the isolation level for rows, and
   *     fails if it then skips a statement
   */
  public BinlogEvent gtid(UUID source, long number, Timestamp commit, boolean statement) {
    out.begin().int1(statement ? 1 : 0);
    uuid(source).integer(number, 8).int1(LOGICAL_CLOCK).integer(number - 1, 8).integer(number, 8);
    out.integer(TimeUnit.MILLISECONDS.toMicros(commit.physicalMillis()), 7)
        .lengthEncoded(0)
        .int4(VERSION);
    return event(EventType.GTID);
  }

  private EventBuffer uuid(UUID source) {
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

  /** Returns a statement. With {@link EventHeader#SUPPRESS_USE}, its database need not exist. */
  public BinlogEvent query(String database, String sql, int flags) {
    byte[] name = utf8(database);
    // The thread id, the execution time and the error code are 0.
    out.begin()
        .zeros(8)
        .int1(nameLength(name))
        .zeros(2)
        .int2(querySettings.length)
        .bytes(querySettings);
    return new BinlogEvent(
        EventType.QUERY, flags, out.bytes(name).zeros(1).bytes(utf8(sql)).take());
  }

  /** Returns the length of a name, which must fit in one byte. */
  public static int nameLength(byte[] name) {
    if (name.length > 255) {
      throw new ValueException("a name is too long for MySQL");
    }
    return name.length;
  }

  public BinlogEvent xid(long id) {
    out.begin().integer(id, 8);
    return event(EventType.XID);
  }

  public BinlogEvent rotate(long file, long offset, int flags) {
    return new BinlogEvent(
        EventType.ROTATE,
        flags,
        out.begin().integer(offset, 8).ascii(BinlogFile.nameOf(file)).take());
  }

  /** Returns the event that reports the current file to an idle consumer. */
  public BinlogEvent heartbeat(long file) {
    return new BinlogEvent(EventType.HEARTBEAT, 0, utf8(BinlogFile.nameOf(file)));
  }

  /** Returns the marker of omitted changes. Unlike MySQL's incident, it holds only a message. */
  public BinlogEvent gap(String reason) {
    return new BinlogEvent(EventType.INCIDENT, 0, utf8(reason));
  }
}
