package io.arrowraft.sql.session.binlog;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** The keys of the binlog's records. {@link BinlogCodec} encodes their values. */
public final class BinlogRecords {
  /** The prefix of the {@link Mode}s, which are followed by the name of a database. */
  public static final Bytes DATABASES = key("database/");

  public static final Bytes STATE = key("state");
  public static final Bytes LEASE = key("writer");
  static final Bytes FILES = key("file/");

  private static final Bytes CHUNKS = key("event/");

  private BinlogRecords() {}

  /** The setting of a database. One that has never been logged has none. */
  public enum Mode {
    ON,
    /** The log also contains the tables and rows that existed when it was turned on. */
    ON_WITH_DATA,
    OFF
  }

  /**
   * The right to write the binlog. Every transaction of the writer renews it.
   *
   * @param server the address of the holder, for display
   * @param untilMillis the placement driver's time after which another server may take over
   * @param error the failure of the holder's last attempt; empty if it succeeded
   */
  public record Lease(String holder, String server, long untilMillis, String error) {}

  private static Bytes key(String suffix) {
    return Bytes.ofUtf8(MetaKeys.binlog().toUtf8() + suffix);
  }

  static Bytes database(String name) {
    return Bytes.ofUtf8(DATABASES.toUtf8() + name);
  }

  static String databaseOf(Bytes key) {
    return key.toUtf8().substring(DATABASES.length());
  }

  public static Bytes file(long number) {
    return Bytes.ofUtf8(FILES.toUtf8() + HexFormat.of().toHexDigits(number));
  }

  public static Bytes chunk(long file, long offset) {
    return Bytes.wrap(
        ByteBuffer.allocate(CHUNKS.length() + 2 * Long.BYTES)
            .put(CHUNKS.unsafeArray())
            .putLong(file)
            .putLong(offset)
            .array());
  }
}
