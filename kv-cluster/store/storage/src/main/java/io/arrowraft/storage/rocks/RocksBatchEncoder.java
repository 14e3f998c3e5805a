package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.ToIntFunction;

/**
 * Serialises a batch in RocksDB's native format (write_batch.cc: sequence, count, then tagged
 * records), so that a batch of any size needs only one JNI call.
 */
final class RocksBatchEncoder {
  static final int HEADER_BYTES = 12;

  /** Size of the durability mark, a WAL-only record in each batch that {@link WalAudit} reads. */
  static final int MARK_BYTES = 3 + 2 * Long.BYTES;

  private static final byte LOG_DATA = 0x3;
  private static final byte MARK_VERSION = 1;
  private static final int COUNT_OFFSET = 8;
  private static final byte FAMILY_DELETION = 0x4;
  private static final byte FAMILY_VALUE = 0x5;
  private static final byte FAMILY_RANGE_DELETION = 0xE;
  private static final int RECORD_OVERHEAD_BYTES = 1 + 3 * 5;

  /** The end key for unbounded ranges, which RocksDB cannot represent. */
  static final byte[] BEYOND_ALL_KEYS = beyondAllKeys();

  private final ToIntFunction<ColumnFamily> familyId;
  private byte[] bytes;
  private int length = HEADER_BYTES + MARK_BYTES;
  private int count;
  private long lockBytes;

  /**
   * Creates an encoder.
   *
   * @param familyId maps a column family to its RocksDB id
   */
  RocksBatchEncoder(ToIntFunction<ColumnFamily> familyId) {
    this.familyId = familyId;
  }

  /**
   * A durability mark: a WAL-only record in each batch that states how many of the earlier writes
   * had been synced.
   *
   * @param durableSequence all writes up to this sequence number are known to be durable
   * @param incarnation distinguishes writes since the engine was last opened from earlier ones
   */
  record Mark(long durableSequence, long incarnation) {}

  /** Returns an encoded batch that contains only a durability mark. */
  static byte[] markOnly(Mark mark) {
    byte[] bytes = new byte[HEADER_BYTES + MARK_BYTES];
    putMark(bytes, mark);
    return bytes;
  }

  private static void putMark(byte[] bytes, Mark mark) {
    ByteBuffer.wrap(bytes, HEADER_BYTES, MARK_BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(LOG_DATA)
        .put((byte) (MARK_BYTES - 2))
        .put(MARK_VERSION)
        .putLong(mark.durableSequence())
        .putLong(mark.incarnation());
  }

  /**
   * Reads the durability mark from a buffer positioned after the batch header. Returns null if the
   * batch has none.
   */
  static Mark mark(ByteBuffer batch) {
    return batch.remaining() >= MARK_BYTES
            && batch.get() == LOG_DATA
            && batch.get() == MARK_BYTES - 2
            && batch.get() == MARK_VERSION
        ? new Mark(batch.getLong(), batch.getLong())
        : null;
  }

  /** Returns how many sequence numbers the encoded batch consumes. */
  int count() {
    return count;
  }

  /** Returns how many bytes the encoded batch writes to the lock column family. */
  long lockBytes() {
    return lockBytes;
  }

  /** Encodes a batch. May be called only once per encoder. */
  byte[] encode(WriteBatch batch, Mark mark) {
    long bound =
        HEADER_BYTES + MARK_BYTES + batch.byteSize() + (long) batch.count() * RECORD_OVERHEAD_BYTES;
    if (bound > Integer.MAX_VALUE - 8) {
      throw new IllegalArgumentException(
          "Write batch of " + batch.byteSize() + " bytes is too large");
    }
    bytes = new byte[(int) bound];
    putMark(bytes, mark);
    for (WriteBatch.Operation operation : batch.operations()) {
      int before = length;
      if (operation instanceof WriteBatch.Put put) {
        record(FAMILY_VALUE, put.family(), put.key());
        slice(put.value());
      } else if (operation instanceof WriteBatch.Delete delete) {
        record(FAMILY_DELETION, delete.family(), delete.key());
      } else if (operation instanceof WriteBatch.DeleteRange range) {
        deleteRange(range);
      }
      lockBytes += operation.family() == ColumnFamily.LOCK ? length - before : 0;
    }
    for (int i = 0; i < 4; i++) {
      bytes[COUNT_OFFSET + i] = (byte) (count >>> (8 * i));
    }
    return Arrays.copyOf(bytes, length);
  }

  private void deleteRange(WriteBatch.DeleteRange range) {
    byte[] end = range.end().length > 0 ? range.end() : BEYOND_ALL_KEYS;
    if (Arrays.compareUnsigned(range.start(), end) < 0) {
      record(FAMILY_RANGE_DELETION, range.family(), range.start());
      slice(end);
    }
  }

  private static byte[] beyondAllKeys() {
    byte[] key = new byte[WriteBatch.KEY_BYTES_MAX + 1];
    Arrays.fill(key, (byte) 0xff);
    return key;
  }

  private void record(byte tag, ColumnFamily family, byte[] key) {
    count++;
    ensureCapacity(RECORD_OVERHEAD_BYTES + key.length);
    bytes[length++] = tag;
    varint(familyId.applyAsInt(family));
    slice(key);
  }

  private void slice(byte[] content) {
    ensureCapacity(5 + content.length);
    varint(content.length);
    System.arraycopy(content, 0, bytes, length, content.length);
    length += content.length;
  }

  /** Grows the buffer. The initial size suffices unless a range deletion is unbounded. */
  private void ensureCapacity(int needed) {
    if (bytes.length - length < needed) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + needed));
    }
  }

  private void varint(int value) {
    int rest = value;
    while ((rest & ~0x7f) != 0) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
  }
}
