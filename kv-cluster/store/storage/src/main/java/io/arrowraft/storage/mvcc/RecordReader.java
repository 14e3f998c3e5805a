package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import java.util.Arrays;

/** Decodes the primitive types of TiKV's record formats. Reusable, one record at a time. */
final class RecordReader {
  private final String record;
  private byte[] bytes;
  private int start;
  private int at;
  private int end;

  /**
   * Creates a reader.
   *
   * @param record the record type, for error messages
   */
  RecordReader(String record) {
    this.record = record;
  }

  RecordReader open(byte[] source, int offset, int length) {
    bytes = source;
    start = offset;
    at = offset;
    end = offset + length;
    return this;
  }

  boolean hasMore() {
    return at < end;
  }

  int position() {
    return at;
  }

  int raw() {
    need(1);
    return bytes[at++] & 0xff;
  }

  long varint() {
    long value = 0;
    for (int shift = 0, next = at; shift < 64 && next < end; shift += 7) {
      long part = bytes[next++];
      value |= (part & 0x7f) << shift;
      if (part >= 0) {
        at = next;
        return value;
      }
    }
    throw malformed();
  }

  long fixed() {
    need(8);
    long value = 0;
    for (int i = 0; i < 8; i++) {
      value = value << 8 | (bytes[at++] & 0xff);
    }
    return value;
  }

  Bytes compactBytes() {
    long zigzag = varint();
    if ((zigzag & 1) != 0 || zigzag >>> 1 > end - at) {
      throw malformed();
    }
    return take((int) (zigzag >>> 1));
  }

  /**
   * Reads an item count and checks that so many items of at least {@code itemBytes} bytes fit in
   * the remaining input.
   */
  int count(int itemBytes) {
    long count = varint();
    if (count < 0 || count > (end - at) / itemBytes) {
      throw malformed();
    }
    return (int) count;
  }

  void skip(int length) {
    need(length);
    at += length;
  }

  Bytes take(int length) {
    need(length);
    Bytes taken = Bytes.wrap(Arrays.copyOfRange(bytes, at, at + length));
    at += length;
    return taken;
  }

  /** Consumes and returns the unknown tag that was just read and all bytes after it. */
  Bytes unknownTail() {
    Bytes tail = Bytes.wrap(Arrays.copyOfRange(bytes, at - 1, end));
    at = end;
    return tail;
  }

  EngineException malformed() {
    return CorruptDataException.withoutLocation(
        "Malformed "
            + record
            + " record at byte "
            + (at - start)
            + ": "
            + Bytes.wrap(Arrays.copyOfRange(bytes, start, end)),
        null);
  }

  private void need(int length) {
    if (end - at < length) {
      throw malformed();
    }
  }
}
