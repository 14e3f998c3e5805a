package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** String dictionary: assigns each distinct string a dense id, starting at 0. */
final class StringDictionary {
  private static final int STRINGS_MIN = 2 * RowBatch.ROWS_MAX;
  private static final int STRING_BYTES_MIN = 64 << 10;

  /** Maximum string bytes in one batch, unless a single row is larger. */
  private static final int BATCH_BYTES = 1 << 20;

  private final MemoryBudget.StateAllocator memory;
  private final WorkMeter meter;
  private int[] slots;
  private int[] ends;
  private ByteBuffer text;
  private int count;

  StringDictionary(MemoryBudget.StateAllocator memory, WorkMeter meter) {
    this.meter = meter;
    slots = memory.ints(2 * STRINGS_MIN);
    ends = memory.ints(STRINGS_MIN);
    text = memory.buffer(STRING_BYTES_MIN);
    this.memory = memory;
  }

  private static long slotBytes(int strings) {
    return 3L * strings * Integer.BYTES;
  }

  /**
   * Ensures capacity for the strings of one more batch. Returns false if the dictionary cannot
   * grow.
   */
  boolean ensureCapacity() {
    return ensureIdCapacity() && ensureByteCapacity();
  }

  private boolean ensureIdCapacity() {
    if (count + RowBatch.ROWS_MAX <= ends.length) {
      return true;
    }
    int larger = 2 * ends.length;
    if (larger > 1 << 29 || !memory.tryReserve(slotBytes(larger))) {
      return false;
    }
    ends = memory.resize(ends, larger);
    slots = memory.resize(slots, 2 * larger);
    Arrays.fill(slots, 0);
    for (int number = 0; number < count; number++) {
      int start = start(number);
      int slot = hash(text, start, ends[number] - start) & (slots.length - 1);
      while (slots[slot] != 0) {
        meter.charge(1);
        slot = (slot + 1) & (slots.length - 1);
      }
      slots[slot] = number + 1;
    }
    return true;
  }

  private boolean ensureByteCapacity() {
    int capacity = text.capacity();
    if (capacity - start(count) >= Math.min(capacity / 2, BATCH_BYTES)) {
      return true;
    }
    if (capacity > 1 << 29 || !memory.tryReserve(2L * capacity)) {
      return false;
    }
    text = memory.resize(text, 2L * capacity, start(count));
    return true;
  }

  /** Returns the id of a string, adding the string if it is new. */
  int number(ByteBuffer data, int start, int length) {
    meter.charge(length);
    int mask = slots.length - 1;
    int slot = hash(data, start, length) & mask;
    while (slots[slot] != 0) {
      int candidate = slots[slot] - 1;
      int from = start(candidate);
      if (ends[candidate] - from == length && BytesVector.same(text, from, data, start, length)) {
        return candidate;
      }
      meter.charge(length); // Charged because crafted values can all collide.
      slot = (slot + 1) & mask;
    }
    slots[slot] = count + 1;
    append(data, start, length);
    return count++;
  }

  private void append(ByteBuffer data, int from, int length) {
    int at = start(count);
    if (text.capacity() - at < length) {
      long needed = (long) at + length;
      text = memory.resize(text, needed + Math.min(needed, BATCH_BYTES), at);
    }
    text.put(at, data, from, length);
    ends[count] = at + length;
  }

  private int start(int number) {
    return number == 0 ? 0 : ends[number - 1];
  }

  private static int hash(ByteBuffer data, int start, int length) {
    long hash = length;
    int i = 0;
    for (; i + Long.BYTES <= length; i += Long.BYTES) {
      hash = GroupTable.mix(hash, data.getLong(start + i));
    }
    for (; i < length; i++) {
      hash = GroupTable.mix(hash, data.get(start + i));
    }
    return (int) (hash >>> 32);
  }

  /** Copies the string with the given id to a row of {@code target}. */
  void copy(int number, BytesVector target, int row) {
    int from = start(number);
    target.set(row, text, from, ends[number] - from);
  }
}
