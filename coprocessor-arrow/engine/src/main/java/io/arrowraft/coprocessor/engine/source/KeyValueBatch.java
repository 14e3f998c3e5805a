package io.arrowraft.coprocessor.engine.source;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Rows as a source yields them: keys and values, each in one buffer with offsets, and no object per
 * row. Row {@code i} is the bytes from {@code offsets[i]} to {@code offsets[i + 1]}.
 *
 * <p>A source either lends buffers of its own with {@link #borrow}, or appends to those of the
 * batch. What the batch shows stays unchanged until the next fill.
 */
public final class KeyValueBatch {
  private static final int INITIAL_BYTES = 64 << 10;

  // Not allocated for sources that lend theirs.
  private ByteBuffer ownKeys = allocate(0);
  private ByteBuffer ownValues = allocate(0);
  private int[] ownKeyOffsets = new int[1025];
  private int[] ownValueOffsets = new int[1025];

  private ByteBuffer keys = ownKeys;
  private ByteBuffer values = ownValues;
  private int[] keyOffsets = ownKeyOffsets;
  private int[] valueOffsets = ownValueOffsets;
  private int rows;
  private long regionId;
  private long[] commitTimestamps = new long[0];

  private static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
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
      ownKeyOffsets = Arrays.copyOf(ownKeyOffsets, ownKeyOffsets.length * 2);
      ownValueOffsets = Arrays.copyOf(ownValueOffsets, ownValueOffsets.length * 2);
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

  private static ByteBuffer withRoom(ByteBuffer buffer, int bytes) {
    if (buffer.remaining() >= bytes) {
      return buffer;
    }
    int least = Math.max(INITIAL_BYTES, buffer.capacity() * 2);
    ByteBuffer larger = allocate(Math.max(least, Math.addExact(buffer.position(), bytes)));
    larger.put(buffer.flip());
    return larger;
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
