package io.arrowraft.sql.replicate.binlog;

import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import io.arrowraft.sql.binlog.event.BinlogEvent;
import io.arrowraft.sql.binlog.event.EventHeader;
import io.arrowraft.sql.binlog.event.EventType;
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
  /** The types that only describe the binlog, or the context of a statement. */
  private static final Set<Integer> WITHOUT_EFFECT =
      Set.of(3, 5, 9, 11, 13, 14, 15, 17, 28, 29, 35, 36, 37, 160, 161, 163, 164);

  /** Reads an event and verifies its checksum. Returns null at the end of the stream. */
  static RawEvent read(InputStream in, boolean checksums) throws IOException {
    int first = in.read();
    if (first < 0) {
      return null;
    }
    byte[] headerBytes =
        ByteBuffer.allocate(EventHeader.BYTES)
            .put((byte) first)
            .put(bytes(in, EventHeader.BYTES - 1))
            .array();
    EventHeader header = EventHeader.decode(headerBytes);
    int type = header.type();
    // This event announces whether its file has checksums, and always has the space for one.
    int trailer =
        checksums || type == EventType.FORMAT_DESCRIPTION ? BinlogEvent.CHECKSUM_BYTES : 0;
    byte[] body = bytes(in, header.length() - EventHeader.BYTES - trailer);
    byte[] checksum = bytes(in, trailer);
    if (checksums && type != EventType.FORMAT_DESCRIPTION) {
      CRC32 actual = new CRC32();
      actual.update(headerBytes);
      actual.update(body);
      if ((int) actual.getValue() != littleEndian(checksum).getInt()) {
        throw new IOException("an event of type " + type + " has a wrong checksum");
      }
    }
    return new RawEvent(
        type, header.seconds(), header.serverId(), header.end(), header.flags(), body);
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

  boolean isFormatDescription() {
    return type == EventType.FORMAT_DESCRIPTION;
  }

  boolean isIgnorable() {
    return WITHOUT_EFFECT.contains(type) || (flags & EventHeader.IGNORABLE) != 0;
  }
}
