package io.arrowraft.pd.region;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * A set of ids that supports random selection in constant time. The element order is determined
 * solely by the sequence of calls.
 */
final class IdSet {
  private long[] ids = new long[8];

  /**
   * Hash table with linear probing, at most half full. A slot holds an index into {@link #ids} plus
   * one, or 0 if it is free. A {@code HashMap} needs three objects for each replica in the cluster.
   */
  private int[] slots = new int[16];

  private int size;

  boolean add(long id) {
    if (contains(id)) {
      return false;
    }
    if (size == ids.length) {
      ids = Arrays.copyOf(ids, size * 2);
      slots = new int[size * 4];
      for (int i = 0; i < size; i++) {
        slots[slotOf(ids[i])] = i + 1;
      }
    }
    ids[size++] = id;
    slots[slotOf(id)] = size;
    return true;
  }

  boolean remove(long id) {
    int slot = slotOf(id);
    int place = slots[slot] - 1;
    if (place < 0) {
      return false;
    }
    slots[slot] = 0;
    // Reinsert the following entries, whose probe sequences may pass through the freed slot.
    for (slot = next(slot); slots[slot] != 0; slot = next(slot)) {
      int entry = slots[slot];
      slots[slot] = 0;
      slots[slotOf(ids[entry - 1])] = entry;
    }
    size--;
    if (place < size) {
      slots[slotOf(ids[size])] = place + 1;
      ids[place] = ids[size];
    }
    return true;
  }

  void clear() {
    Arrays.fill(slots, 0);
    size = 0;
  }

  boolean contains(long id) {
    return slots[slotOf(id)] != 0;
  }

  /** Returns the slot of an id, or the free slot in which it belongs. */
  private int slotOf(long id) {
    int slot = (int) ((id * 0x9E3779B97F4A7C15L) >>> Integer.SIZE) & (slots.length - 1);
    while (slots[slot] != 0 && ids[slots[slot] - 1] != id) {
      slot = next(slot);
    }
    return slot;
  }

  private int next(int slot) {
    return (slot + 1) & (slots.length - 1);
  }

  int size() {
    return size;
  }

  long at(int index) {
    return ids[index];
  }

  /** Returns a random id. The set must not be empty. */
  long pick(RandomGenerator random) {
    return ids[random.nextInt(size)];
  }
}
