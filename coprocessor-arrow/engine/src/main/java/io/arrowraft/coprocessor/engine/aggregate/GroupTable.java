package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import java.util.Arrays;

/** An open-addressing hash table that maps fixed-width group keys to dense group ids. */
final class GroupTable {
  /** The initial capacity, chosen so that a table with few groups never has to grow. */
  static final int CAPACITY_MIN = 2 * RowBatch.ROWS_MAX;

  /** Maximum length of an array. */
  private static final int LENGTH_MAX = 1 << 30;

  private final int width;
  private final MemoryBudget.StateAllocator memory;
  private final WorkMeter meter;
  private int capacity = CAPACITY_MIN;
  private long[] keys;
  private int[] slots;
  private int groups;

  GroupTable(int width, MemoryBudget.StateAllocator memory, WorkMeter meter) {
    this.meter = meter;
    this.width = width;
    this.memory = memory;
    keys = memory.longs(capacity * width);
    slots = memory.ints(2 * capacity);
  }

  private static long bytes(int width, int capacity) {
    return (long) capacity * width * Long.BYTES + 2L * capacity * Integer.BYTES;
  }

  int groups() {
    return groups;
  }

  /** Returns the number of groups that fit without growing. */
  int capacity() {
    return capacity;
  }

  long[] keys() {
    return keys;
  }

  static long mix(long hash, long word) {
    long mixed = (hash ^ word) * 0x9E3779B97F4A7C15L;
    return mixed ^ (mixed >>> 29);
  }

  /**
   * Ensures capacity for the new groups of one more batch. Returns false if the table cannot grow.
   */
  boolean ensureCapacity() {
    if (groups + RowBatch.ROWS_MAX <= capacity) {
      return true;
    }
    int larger = 2 * capacity;
    if ((long) larger * Math.max(2, width) > LENGTH_MAX
        || !memory.tryReserve(bytes(width, larger))) {
      return false;
    }
    grow(larger);
    return true;
  }

  /**
   * Looks up or inserts the key of each row, which starts at {@code words[row * width]}, and writes
   * its group id to {@code target}.
   */
  void find(long[] words, int count, int[] target) {
    if (groups + count > capacity) {
      throw new IllegalStateException("Capacity for " + count + " more groups was not reserved");
    }
    for (int row = 0; row < count; row++) {
      target[row] = find(words, row * width);
    }
  }

  private int find(long[] words, int at) {
    int mask = slots.length - 1;
    int slot = hash(words, at) & mask;
    while (slots[slot] != 0) {
      int group = slots[slot] - 1;
      if (same(words, at, group * width)) {
        return group;
      }
      meter.charge(1); // Charged because crafted keys can all collide.
      slot = (slot + 1) & mask;
    }
    slots[slot] = groups + 1;
    System.arraycopy(words, at, keys, groups * width, width);
    return groups++;
  }

  private boolean same(long[] words, int at, int keyAt) {
    for (int i = 0; i < width; i++) {
      if (words[at + i] != keys[keyAt + i]) {
        return false;
      }
    }
    return true;
  }

  private int hash(long[] words, int at) {
    long hash = 0;
    for (int i = 0; i < width; i++) {
      hash = mix(hash, words[at + i]);
    }
    return (int) (hash >>> 32);
  }

  private void grow(int larger) {
    keys = memory.resize(keys, larger * width);
    slots = memory.resize(slots, 2 * larger);
    Arrays.fill(slots, 0);
    for (int group = 0; group < groups; group++) {
      int slot = hash(keys, group * width) & (slots.length - 1);
      while (slots[slot] != 0) {
        meter.charge(1);
        slot = (slot + 1) & (slots.length - 1);
      }
      slots[slot] = group + 1;
    }

    capacity = larger;
  }
}
