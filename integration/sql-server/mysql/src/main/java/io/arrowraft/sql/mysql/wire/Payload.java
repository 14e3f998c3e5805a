package io.arrowraft.sql.mysql.wire;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import java.util.Arrays;

/**
 * Decodes the fields of a packet in order. Integers are little-endian. Reading past the end fails
 * with {@link SqlError#MALFORMED_PACKET}.
 */
public final class Payload {
  private final byte[] bytes;
  private final int limit;
  private int position;

  public Payload(byte[] bytes, int limit) {
    this.bytes = bytes;
    this.limit = limit;
  }

  public static SqlException malformed(String problem) {
    return SqlError.MALFORMED_PACKET.exception(
        "Malformed communication packet: %s. Check the client's driver.", problem);
  }

  public int remaining() {
    return limit - position;
  }

  public int int1() {
    return (int) integer(1);
  }

  public int int2() {
    return (int) integer(2);
  }

  public int int4() {
    return (int) integer(4);
  }

  /** Reads an integer of up to eight bytes, without extending its sign. */
  public long integer(int width) {
    int start = skip(width);
    long value = 0;
    for (int i = 0; i < width; i++) {
      value |= (bytes[start + i] & 0xFFL) << (8 * i);
    }
    return value;
  }

  public long lengthEncoded() {
    int first = int1();
    return switch (first) {
      case 0xFC -> integer(2);
      case 0xFD -> integer(3);
      case 0xFE -> integer(8);
      case 0xFB, 0xFF -> throw malformed("a length starts with the byte " + first);
      default -> first;
    };
  }

  public byte[] bytes(long length) {
    int start = skip(length);
    return Arrays.copyOfRange(bytes, start, position);
  }

  public byte[] lengthEncodedBytes() {
    return bytes(lengthEncoded());
  }

  /** Reads up to a zero byte or the end of the packet. */
  public byte[] terminated() {
    int end = position;
    while (end < limit && bytes[end] != 0) {
      end++;
    }
    byte[] value = bytes(end - position);
    position = Math.min(limit, end + 1);
    return value;
  }

  public byte[] rest() {
    return bytes(remaining());
  }

  /** Skips bytes, and returns the previous position. */
  public int skip(long length) {
    if (length < 0 || length > remaining()) {
      throw malformed(
          "a field has %s bytes, but only %d remain"
              .formatted(Long.toUnsignedString(length), remaining()));
    }
    int start = position;
    position += (int) length;
    return start;
  }
}
