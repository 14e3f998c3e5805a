package io.arrowraft.coprocessor.engine.vector;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.table.DataType;

/**
 * Assigns each distinct string a dense id, starting at 0, in an open-addressing hash table. NULL
 * has an id like any other value.
 */
public final class DistinctStrings {

  private static final int SLOTS_PER_STRING = 2;

  private final HeapAllocator memory;
  private final WorkMeter meter;
  private final BytesVector strings;

  /**
   * A used slot has a string's hash in its upper half, and its id plus one in its lower half.
   * Neither a collision nor the growth of the table has to read the string.
   */
  private long[] slots;

  private int size;

  /** Creates an empty table with the capacity for at least {@code capacity} strings. */
  public DistinctStrings(DataType type, int capacity, HeapAllocator memory, WorkMeter meter) {
    this.memory = memory;
    this.meter = meter;
    strings = new BytesVector(type, memory);
    strings.reserve(capacity);
    int powerOfTwo = 2 * Integer.highestOneBit(Math.max(1, capacity - 1));
    slots = memory.longs(SLOTS_PER_STRING * powerOfTwo);
  }

  public int size() {
    return size;
  }

  /** Returns the strings, each in the row of its id. */
  public BytesVector strings() {
    return strings;
  }

  /** Returns the id of a row of a resolved vector. A new string is copied. */
  public int idOf(BytesVector values, int row) {
    int steps = values.stepsToCompare(row);
    int hash = WordHash.finish(values.hashAt(row));
    int mask = slots.length - 1;
    for (int slot = hash & mask; ; slot = (slot + 1) & mask) {
      meter.charge(steps); // Crafted values can all collide.
      long content = slots[slot];
      if (content == 0) {
        slots[slot] = ((long) hash << Integer.SIZE) | (size + 1L);
        return add(values, row);
      }
      int id = (int) content - 1;
      if (hashIn(content) == hash && hasValue(id, values, row)) {
        return id;
      }
    }
  }

  private static int hashIn(long slotContent) {
    return (int) (slotContent >>> Integer.SIZE);
  }

  private boolean hasValue(int id, BytesVector values, int row) {
    int length = values.lengths[row];
    return strings.lengths[id] == length
        && strings.isNull(id) == values.isNull(row)
        && ByteRanges.same(
            strings.data, strings.starts[id], values.data, values.starts[row], length);
  }

  private int add(BytesVector values, int row) {
    strings.reserve(size + 1);
    if (values.isNull(row)) {
      strings.markNull(size);
    } else {
      strings.copyValue(size, values, row);
    }
    if (!hasSlotsFor(size + 1)) {
      doubleSlots();
    }
    return size++;
  }

  private boolean hasSlotsFor(int count) {
    return count <= slots.length / SLOTS_PER_STRING;
  }

  /** Returns the heap bytes that {@link #ensureCapacity} would allocate. */
  public long bytesToGrow() {
    int count = size + RowBatch.ROWS_MAX;
    return strings.bytesToGrow(count) + (hasSlotsFor(count) ? 0 : 2L * slots.length * Long.BYTES);
  }

  /** Allocates the memory for the new strings of one more batch in advance. */
  public void ensureCapacity() {
    int count = size + RowBatch.ROWS_MAX;
    strings.ensureCapacity(count);
    if (!hasSlotsFor(count)) {
      doubleSlots();
    }
  }

  private void doubleSlots() {
    long[] old = slots;
    slots = memory.longs(2 * old.length);
    int mask = slots.length - 1;
    for (long content : old) {
      if (content != 0) {
        int slot = hashIn(content) & mask;
        while (slots[slot] != 0) {
          meter.charge(1);
          slot = (slot + 1) & mask;
        }
        slots[slot] = content;
      }
    }
    memory.release((long) Long.BYTES * old.length);
  }

  /** Releases the hash table, and returns the strings with their ids as codes. */
  public Dictionary finish() {
    slots = memory.resize(slots, 0);
    return new Dictionary(strings, size);
  }
}
