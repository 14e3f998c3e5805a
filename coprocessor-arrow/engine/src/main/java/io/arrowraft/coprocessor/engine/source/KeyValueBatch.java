package io.arrowraft.coprocessor.engine.source;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Rows as a source yields them: keys and values, each in one buffer with offsets, and no object per
 * row. Row {@code i} is the bytes from {@code offsets[i]} to {@code offsets[i + 1]}.
 *
 * <p>A source either lends buffers of its own with {@link #borrow}, or appends to those of the
 * batch. What the batch shows stays unchanged until the next fill.
 */
public final class KeyValueBatch {
  private final HeapAllocator memory;

  // Empty for sources that lend their buffers.
  private ByteBuffer ownKeys;
  private ByteBuffer ownValues;
  private int[] ownKeyOffsets;
  private int[] ownValueOffsets;

  private ByteBuffer keys;
  private ByteBuffer values;
  private int[] keyOffsets;
  private int[] valueOffsets;
  private int rows;
  private long regionId;
  private long[] commitTimestamps = new long[0];

  /**
   * @param memory for the rows that are appended
   */
  public KeyValueBatch(HeapAllocator memory) {
    this.memory = memory;
    ownKeys = memory.buffer(0);
    ownValues = memory.buffer(0);
    ownKeyOffsets = memory.ints(1);
    ownValueOffsets = memory.ints(1);
    clear();
  }

  /** Empties the batch; rows can be appended to its own buffers. */
  public void clear() {
    ownKeys.clear();
    ownValues.clear();
    keys = ownKeys;
    values = ownValues;
    keyOffsets = ownKeyOffsets;
    valueOffsets = ownValueOffsets;
    rows = 0;
  }

  /**
   * Shows rows that lie in buffers of the source, without a copy. Positions and limits of the
   * buffers do not matter; each must reach to its last offset. The source leaves them unchanged
   * until it is asked to fill again.
   */
  public void borrow(
      ByteBuffer sourceKeys,
      int[] sourceKeyOffsets,
      ByteBuffer sourceValues,
      int[] sourceValueOffsets,
      int count) {
    keys = view(sourceKeys);
    values = view(sourceValues);
    keyOffsets = sourceKeyOffsets;
    valueOffsets = sourceValueOffsets;
    rows = count;
  }

  private static ByteBuffer view(ByteBuffer buffer) {
    ByteBuffer view = buffer.duplicate().order(ByteOrder.LITTLE_ENDIAN);
    view.clear();
    return view;
  }

  /** Appends a row to the batch's own buffers; call {@link #clear} before the first one. */
  public void append(ByteBuffer key, ByteBuffer value) {
    if (rows + 1 >= ownKeyOffsets.length) {
      ownKeyOffsets = memory.resize(ownKeyOffsets, ownKeyOffsets.length * 2);
      ownValueOffsets = memory.resize(ownValueOffsets, ownValueOffsets.length * 2);
      keyOffsets = ownKeyOffsets;
      valueOffsets = ownValueOffsets;
    }
    ownKeys = withRoom(ownKeys, key.remaining());
    ownValues = withRoom(ownValues, value.remaining());
    keys = ownKeys;
    values = ownValues;
    ownKeys.put(key.duplicate());
    ownValues.put(value.duplicate());
    rows++;
    ownKeyOffsets[rows] = ownKeys.position();
    ownValueOffsets[rows] = ownValues.position();
  }

  private ByteBuffer withRoom(ByteBuffer buffer, int bytes) {
    long needed = (long) buffer.position() + bytes;
    return needed <= buffer.capacity() ? buffer : memory.grow(buffer, needed, buffer.position());
  }

  /** Tells where the rows lie and when each was committed; the array is lent like the buffers. */
  public void setOrigin(long region, long[] committed) {
    regionId = region;
    commitTimestamps = committed;
  }

  /** 0 if the source does not know. */
  public long regionId() {
    return regionId;
  }

  /** 0 if the source does not know. */
  public long commitTimestamp(int row) {
    return row < commitTimestamps.length ? commitTimestamps[row] : 0;
  }

  public int rows() {
    return rows;
  }

  /** Bytes of the keys and values of the rows from {@code from} to {@code to}, exclusive. */
  public long bytesOf(int from, int to) {
    return (long) keyOffsets[to] - keyOffsets[from] + valueOffsets[to] - valueOffsets[from];
  }

  /** Little endian; read it at absolute positions only. */
  public ByteBuffer keys() {
    return keys;
  }

  public ByteBuffer values() {
    return values;
  }

  public int[] keyOffsets() {
    return keyOffsets;
  }

  public int[] valueOffsets() {
    return valueOffsets;
  }
}
