package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A reusable batch of rows, stored as two direct buffers with offset arrays. The user key of row
 * {@code i} is at {@code keys[keyOffsets[i] .. keyOffsets[i + 1])}, and values use the same layout.
 * Not thread-safe.
 */
public final class KeyValueBatch {
  private static final int INITIAL_BYTES = 64 * 1024;
  private static final int INITIAL_ROWS = 1024;

  private final int bytesMax;
  private ByteBuffer keys = ByteBuffer.allocateDirect(INITIAL_BYTES);
  private ByteBuffer values = ByteBuffer.allocateDirect(INITIAL_BYTES);
  private int[] keyOffsets = new int[INITIAL_ROWS + 1];
  private int[] valueOffsets = new int[INITIAL_ROWS + 1];
  private long[] commitTimestamps = new long[INITIAL_ROWS + 1];
  private int rows;

  /**
   * Creates an empty batch.
   *
   * @param bytesMax total size of keys and values at which the batch is full; the row that reaches
   *     the limit is included
   */
  public KeyValueBatch(int bytesMax) {
    if (bytesMax <= 0) {
      throw new IllegalArgumentException("bytesMax must be positive, was " + bytesMax);
    }
    this.bytesMax = bytesMax;
  }

  public int rows() {
    return rows;
  }

  /**
   * Returns the buffer of user keys. Its contents are valid up to the last key offset, until the
   * batch is next filled.
   */
  public ByteBuffer keys() {
    return keys;
  }

  /** Returns the key offsets. The first {@link #rows()} + 1 entries are valid. */
  public int[] keyOffsets() {
    return keyOffsets;
  }

  /**
   * Returns the buffer of values. Its contents are valid up to the last value offset, until the
   * batch is next filled.
   */
  public ByteBuffer values() {
    return values;
  }

  /** Returns the value offsets. The first {@link #rows()} + 1 entries are valid. */
  public int[] valueOffsets() {
    return valueOffsets;
  }

  /** Returns the commit timestamp of each row, or 0 for a row that was read from its lock. */
  public long[] commitTimestamps() {
    return commitTimestamps;
  }

  /** Returns a copy of a row's key. */
  public Bytes key(int row) {
    return copy(keys, keyOffsets, row);
  }

  /** Returns a copy of a row's value. */
  public Bytes value(int row) {
    return copy(values, valueOffsets, row);
  }

  /** Returns the total size of keys and values in bytes. */
  public long byteSize() {
    return keyOffsets[rows] + (long) valueOffsets[rows];
  }

  public boolean isFull() {
    return byteSize() >= bytesMax;
  }

  /** Removes all rows but retains the buffers. */
  public void clear() {
    rows = 0;
    keys.clear();
    values.clear();
  }

  /** Keeps only the first {@code count} rows. */
  void truncate(int count) {
    rows = count;
    keys.position(keyOffsets[rows]);
    values.position(valueOffsets[rows]);
  }

  /** Starts a row by decoding its key. {@link #endRow} completes the row. */
  void appendKey(byte[] encodedKey, int encodedLength) {
    int size = MvccKeys.decodedLength(encodedKey, encodedLength);
    // Copies each 8-byte group as one word. The next key overwrites the last group's padding.
    keys = ensureCapacity(keys, size + Long.BYTES);
    int end = keyOffsets[rows] + size;
    for (int at = keyOffsets[rows], group = 0;
        at < end;
        at += Long.BYTES, group += Long.BYTES + 1) {
      keys.putLong(at, MvccKeys.word(encodedKey, group));
    }
    keys.position(end);
  }

  void appendValue(byte[] source, int offset, int length) {
    values = ensureCapacity(values, length);
    values.put(source, offset, length);
  }

  /** Returns the value buffer, with at least {@code size} bytes remaining. */
  ByteBuffer reserveValue(int size) {
    values = ensureCapacity(values, size);
    return values;
  }

  void endRow(long commitTs) {
    commitTimestamps[rows++] = commitTs;
    if (rows == keyOffsets.length) {
      keyOffsets = Arrays.copyOf(keyOffsets, 2 * rows);
      valueOffsets = Arrays.copyOf(valueOffsets, 2 * rows);
      commitTimestamps = Arrays.copyOf(commitTimestamps, 2 * rows);
    }
    keyOffsets[rows] = keys.position();
    valueOffsets[rows] = values.position();
  }

  private static ByteBuffer ensureCapacity(ByteBuffer buffer, int needed) {
    if (buffer.remaining() >= needed) {
      return buffer;
    }
    int wanted = Math.addExact(buffer.position(), needed);
    int capacity = Math.max(wanted, Math.min(buffer.capacity(), Integer.MAX_VALUE / 2) * 2);
    ByteBuffer larger = ByteBuffer.allocateDirect(capacity);
    buffer.flip();
    larger.put(buffer);
    return larger;
  }

  private static Bytes copy(ByteBuffer buffer, int[] offsets, int row) {
    byte[] content = new byte[offsets[row + 1] - offsets[row]];
    buffer.get(offsets[row], content);
    return Bytes.wrap(content);
  }
}
