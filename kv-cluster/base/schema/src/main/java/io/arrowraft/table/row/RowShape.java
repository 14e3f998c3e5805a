package io.arrowraft.table.row;

import io.arrowraft.table.encoding.RowLayout;
import java.nio.ByteBuffer;

/**
 * The layout shared by all stored rows that have the same non-null and null columns. It holds the
 * positions of the offset array and of the values, relative to the row's first byte, and the slot
 * (value index) of each projected column.
 */
public final class RowShape {
  private final boolean large;
  private final int offsetsFrom;
  private final int valuesFrom;
  private final int[] slots;
  // The row's header and column IDs, as little-endian longs. The last long may overlap the previous
  // one.
  private final long[] words;

  RowShape(boolean large, int offsetsFrom, int valuesFrom, int[] slots, long[] words) {
    this.large = large;
    this.offsetsFrom = offsetsFrom;
    this.valuesFrom = valuesFrom;
    this.slots = slots;
    this.words = words;
  }

  /**
   * Returns the position of a projected column among the row's non-null values. Returns {@link
   * RowLayout#NULL} if the value is NULL, and {@link RowLayout#ABSENT} if the row does not contain
   * the column.
   */
  public int slot(int wanted) {
    return slots[wanted];
  }

  /** Returns the buffer position at which a slot's value starts. */
  public int valueStart(ByteBuffer buffer, int rowStart, int slot) {
    int valuesAt = rowStart + valuesFrom;
    return slot == 0 ? valuesAt : valuesAt + offset(buffer, rowStart, slot - 1);
  }

  /**
   * Returns the buffer position at which a slot's value ends. The caller must check it against the
   * end of the row.
   */
  public int valueEnd(ByteBuffer buffer, int rowStart, int slot) {
    return rowStart + valuesFrom + offset(buffer, rowStart, slot);
  }

  private int offset(ByteBuffer buffer, int rowStart, int slot) {
    return large
        ? buffer.getInt(rowStart + offsetsFrom + slot * 4)
        : buffer.getShort(rowStart + offsetsFrom + slot * 2) & 0xFFFF;
  }

  /**
   * Returns whether the row in the given bytes has this layout, that is, the same header and column
   * IDs.
   */
  boolean matches(ByteBuffer buffer, int start, int end) {
    if (end - start < valuesFrom || end - start < Long.BYTES || offsetsFrom < Long.BYTES) {
      return false;
    }
    int last = words.length - 1;
    for (int i = 0; i < last; i++) {
      if (buffer.getLong(start + i * Long.BYTES) != words[i]) {
        return false;
      }
    }
    return buffer.getLong(start + offsetsFrom - Long.BYTES) == words[last];
  }
}
