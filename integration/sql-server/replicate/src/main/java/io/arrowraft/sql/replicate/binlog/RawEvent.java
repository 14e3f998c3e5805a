package io.arrowraft.sql.replicate.binlog;

import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Set;
import java.util.zip.CRC32;

/**
 * A binlog event whose body has not been parsed.
 *
 * @param end the lowest 32 bits of the offset after the event, or 0 if it is not part of a file
 */
record RawEvent(int type, long seconds, long serverId, long end, int flags, byte[] body) {
  static final int QUERY = 2;
  static final int ROTATE = 4;
  static final int FORMAT_DESCRIPTION = 15;
  static final int XID = 16;
  static final int EXECUTE_LOAD_QUERY = 18;
  static final int TABLE_MAP = 19;
  static final int WRITE_ROWS_V1 = 23;
  static final int UPDATE_ROWS_V1 = 24;
  static final int DELETE_ROWS_V1 = 25;
  static final int HEARTBEAT = 27;
  static final int WRITE_ROWS = 30;
  static final int UPDATE_ROWS = 31;
  static final int DELETE_ROWS = 32;
  static final int GTID = 33;
  static final int ANONYMOUS_GTID = 34;
  static final int XA_PREPARE = 38;
  static final int PARTIAL_UPDATE_ROWS = 39;
  static final int TRANSACTION_PAYLOAD = 40;
  static final int TAGGED_GTID = 42;
  static final int MARIADB_GTID = 162;

  /** The types that only describe the binlog, or the context of a statement. */
  private static final Set<Integer> WITHOUT_EFFECT =
      Set.of(3, 5, 9, 11, 13, 14, 15, 17, 28, 29, 35, 36, 37, 160, 161, 163, 164);

  private static final int IGNORABLE_FLAG = 0x80;
  private static final int HEADER_BYTES = 19;
  private static final int CHECKSUM_BYTES = 4;

  /** Reads an event and verifies its checksum. Returns null at the end of the stream. */
  static RawEvent read(InputStream in, boolean checksums) throws IOException {
    int first = in.read();
    if (first < 0) {
      return null;
    }
    ByteBuffer header =
        littleEndian(new byte[HEADER_BYTES]).put((byte) first).put(bytes(in, HEADER_BYTES - 1));
    int type = header.get(4) & 0xFF;
    // This event announces whether its file has checksums, and always has the space for one.
    int trailer = checksums || type == FORMAT_DESCRIPTION ? CHECKSUM_BYTES : 0;
    byte[] body = bytes(in, header.getInt(9) - HEADER_BYTES - trailer);
    byte[] checksum = bytes(in, trailer);
    if (checksums && type != FORMAT_DESCRIPTION) {
      CRC32 actual = new CRC32();
      actual.update(header.array());
      actual.update(body);
      if ((int) actual.getValue() != littleEndian(checksum).getInt()) {
        throw new IOException("an event of type " + type + " has a wrong checksum");
      }
    }
    return new RawEvent(
        type,
        Integer.toUnsignedLong(header.getInt(0)),
        Integer.toUnsignedLong(header.getInt(5)),
        Integer.toUnsignedLong(header.getInt(13)),
        header.getShort(17),
        body);
  }

  private static byte[] bytes(InputStream in, int length) throws IOException {
    byte[] bytes = new byte[length];
    if (in.readNBytes(bytes, 0, length) < length) {
      throw new EOFException("the stream has ended within an event");
    }
    return bytes;
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the library's stream over an array. Its own would take a lock for each byte. */
  static ByteArrayInputStream input(byte[] bytes) {
    return new ByteArrayInputStream(new ByteBufferBackedInputStream(ByteBuffer.wrap(bytes)));
  }

  ByteBuffer buffer() {
    return littleEndian(body);
  }

  boolean isIgnorable() {
    return WITHOUT_EFFECT.contains(type) || (flags & IGNORABLE_FLAG) != 0;
  }
}
