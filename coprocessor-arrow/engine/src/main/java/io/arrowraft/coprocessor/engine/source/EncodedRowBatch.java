package io.arrowraft.coprocessor.engine.source;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A batch of encoded rows from a source. Keys and values are each stored in one buffer with an
 * offset array, so there is no object per row. Row {@code i} spans the bytes from {@code
 * offsets[i]} to {@code offsets[i + 1]}.
 *
 * <p>A source either passes its own buffers to {@link #borrow} or appends to the batch's buffers.
 * The contents stay unchanged until the next fill.
 */
public final class EncodedRowBatch {
  private final HeapAllocator memory;

  // The batch's own buffers for appended rows. They are empty while the batch borrows the
  // source's buffers.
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

  /** Creates an empty batch that allocates appended rows from {@code memory}. */
  public EncodedRowBatch(HeapAllocator memory) {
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
   * Points the batch at rows in the source's buffers without copying them. Buffer positions and
   * limits are ignored, but each buffer's capacity must cover its last offset. The source must not
   * modify the buffers until the next fill.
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
    ownKeys = ensureCapacity(ownKeys, key.remaining());
    ownValues = ensureCapacity(ownValues, value.remaining());
    keys = ownKeys;
    values = ownValues;
    ownKeys.put(key.duplicate());
    ownValues.put(value.duplicate());
    rows++;
    ownKeyOffsets[rows] = ownKeys.position();
    ownValueOffsets[rows] = ownValues.position();
  }

  private ByteBuffer ensureCapacity(ByteBuffer buffer, int bytes) {
    long needed = (long) buffer.position() + bytes;
    return needed <= buffer.capacity() ? buffer : memory.grow(buffer, needed, buffer.position());
  }

  /**
   * Sets the region of the rows and the commit timestamp of each row. The array is borrowed, like
   * the buffers.
   */
  public void setOrigin(long region, long[] committed) {
    regionId = region;
    commitTimestamps = committed;
  }

  /** Returns the region id, or 0 if the source did not provide it. */
  public long regionId() {
    return regionId;
  }

  /** Returns the commit timestamp of a row, or 0 if the source did not provide it. */
  public long commitTimestamp(int row) {
    return row < commitTimestamps.length ? commitTimestamps[row] : 0;
  }

  public int rows() {
    return rows;
  }

  /**
   * Returns the total key and value bytes of the rows from {@code from} to {@code to}, exclusive.
   */
  public long bytesOf(int from, int to) {
    return (long) keyOffsets[to] - keyOffsets[from] + valueOffsets[to] - valueOffsets[from];
  }

  /** Returns the little-endian key buffer. Use only absolute reads. */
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
