package io.arrowraft.table.encoding;

import io.arrowraft.table.error.CorruptRowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Parses one level of a stored ARRAY, MAP, STRUCT or VARIANT value.
 *
 * <p>All four are a sequence of slots: a byte with the width of the numbers that follow (1, 2 or
 * 4), the number of slots, one entry for each slot, and the slots' bytes. An entry is the slot's
 * end offset shifted left by one, with the lowest bit set for NULL. Numbers are little-endian. The
 * array {@code [7, NULL, 300]} is stored as:
 *
 * <pre>
 * 01   03   02 03 06   07 2C 01
 * </pre>
 *
 * <ul>
 *   <li>An array has one slot for each element.
 *   <li>A map has two slots for each entry: {@link #keySlot} and {@link #valueSlot}.
 *   <li>A struct has the field with ID {@code n} in slot {@code n - 1}: see {@link #findField}.
 *   <li>A variant has the slots {@link #VARIANT_METADATA} and {@link #VARIANT_VALUE}.
 * </ul>
 *
 * <p>A slot holds the same bytes as a column of its type in a row, so the same decoders read both.
 * An instance is reused across values and allocates nothing. Use one instance for each level that
 * is open at a time. Malformed bytes cause a {@link CorruptRowException}.
 */
public final class NestedLayout {
  /** The slot of a variant's metadata. */
  public static final int VARIANT_METADATA = 0;

  /** The slot of a variant's value. */
  public static final int VARIANT_VALUE = 1;

  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private int width;
  private int count;
  private int entriesAt;
  private int valuesAt;
  private int valuesLength;

  /**
   * Parses the header of the value in bytes {@code start} to {@code end} of a little-endian buffer.
   *
   * @return the number of slots, which for an array is the number of elements
   */
  public int parse(ByteBuffer source, int start, int end) {
    if (source.order() != ByteOrder.LITTLE_ENDIAN) {
      throw new IllegalArgumentException("The row buffer must be little-endian");
    }
    count = 0;
    if (start < 0 || end > source.limit() || end <= start) {
      throw corrupt("it has " + (end - start) + " bytes");
    }
    buffer = source;
    width = source.get(start);
    if ((width != 1 && width != 2 && width != 4) || width >= end - start) {
      throw corrupt("it has " + (end - start) + " bytes and the offset width " + width);
    }
    int slots = number(start + 1);
    entriesAt = start + 1 + width;
    if (slots < 0 || (long) slots * width > end - entriesAt) {
      throw corrupt((end - start) + " bytes are too few for " + slots + " slots");
    }
    count = slots;
    valuesAt = entriesAt + slots * width;
    valuesLength = end - valuesAt;
    return slots;
  }

  /** Parses a map as {@link #parse} does, and returns its number of entries. */
  public int parseMap(ByteBuffer source, int start, int end) {
    if (parse(source, start, end) % 2 != 0) {
      throw corrupt("a map has " + count + " slots");
    }
    return count / 2;
  }

  /** Parses a variant as {@link #parse} does, and checks that both of its slots are present. */
  public void parseVariant(ByteBuffer source, int start, int end) {
    if (parse(source, start, end) != 2 || isNull(VARIANT_METADATA) || isNull(VARIANT_VALUE)) {
      throw corrupt("a variant lacks its metadata or its value");
    }
  }

  /**
   * Returns the slot of a struct's field. Returns {@link RowLayout#NULL} if the field is NULL,
   * which includes values that were written before the field was added.
   */
  public int findField(int fieldId) {
    return fieldId > count || isNull(fieldId - 1) ? RowLayout.NULL : fieldId - 1;
  }

  /** Returns the slot of a map entry's key, which is never NULL. */
  public int keySlot(int entry) {
    if (isNull(2 * entry)) {
      throw corrupt("a map has a NULL key");
    }
    return 2 * entry;
  }

  /** Returns the slot of a map entry's value. */
  public int valueSlot(int entry) {
    return 2 * entry + 1;
  }

  public boolean isNull(int slot) {
    int entry = entryOf(slot);
    if ((entry & 1) == 0) {
      return false;
    }
    // Without this check, the slots around a NULL could overlap and expand to any size.
    if (entry >>> 1 != startOffset(slot)) {
      throw corrupt("the NULL in slot " + slot + " has a length");
    }
    return true;
  }

  /** Returns the buffer position at which a slot's value starts. */
  public int valueStart(int slot) {
    int offset = startOffset(slot);
    if (offset > valuesLength) {
      throw corrupt("slot " + slot + " starts at " + offset + " of " + valuesLength + " bytes");
    }
    return valuesAt + offset;
  }

  /** Returns the buffer position just past a slot's value, which is not before its start. */
  public int valueEnd(int slot) {
    int offset = entryOf(slot) >>> 1;
    if (offset > valuesLength || offset < startOffset(slot)) {
      throw corrupt("slot " + slot + " ends at " + offset + " of " + valuesLength + " bytes");
    }
    return valuesAt + offset;
  }

  private int startOffset(int slot) {
    return slot == 0 ? 0 : entryOf(slot - 1) >>> 1;
  }

  private int entryOf(int slot) {
    if (slot < 0 || slot >= count) {
      throw corrupt("it has " + count + " slots, but slot " + slot + " is required");
    }
    return number(entriesAt + slot * width);
  }

  private int number(int at) {
    return width == 1
        ? buffer.get(at) & 0xFF
        : width == 2 ? buffer.getShort(at) & 0xFFFF : buffer.getInt(at);
  }

  private static CorruptRowException corrupt(String reason) {
    return new CorruptRowException("A nested value is corrupt: " + reason);
  }

  /** The length of the header that {@link #writeVariantHeader} writes. */
  public static final int VARIANT_HEADER_BYTES = 1 + 3 * Integer.BYTES;

  /**
   * Writes the header of a variant to the start of a little-endian buffer. The metadata and the
   * value follow it.
   */
  public static void writeVariantHeader(ByteBuffer target, int metadataLength, int valueLength) {
    target
        .put(0, (byte) Integer.BYTES)
        .putInt(1, 2)
        .putInt(1 + Integer.BYTES, entry(metadataLength, false))
        .putInt(1 + 2 * Integer.BYTES, entry(metadataLength + valueLength, false));
  }

  /** Returns the entry of a slot that ends at {@code endOffset}. */
  public static int entry(int endOffset, boolean isNull) {
    return endOffset << 1 | (isNull ? 1 : 0);
  }

  /** Returns the number of bytes that precede the slots' bytes. */
  public static int headerLength(int slots, int valuesLength) {
    return 1 + (slots + 1) * widthFor(slots, valuesLength);
  }

  /** Writes the header for the entries {@code first} to {@code first + slots}. */
  public static void writeHeader(
      byte[] target, int start, int[] entries, int first, int slots, int valuesLength) {
    int width = widthFor(slots, valuesLength);
    int at = start;
    target[at++] = (byte) width;
    for (int slot = -1; slot < slots; slot++) {
      int number = slot < 0 ? slots : entries[first + slot];
      for (int i = 0; i < width; i++) {
        target[at++] = (byte) (number >>> (8 * i));
      }
    }
  }

  private static int widthFor(int slots, int valuesLength) {
    long largest = Math.max(slots, 2L * valuesLength + 1);
    return largest <= 0xFF ? 1 : largest <= 0xFFFF ? 2 : 4;
  }
}
