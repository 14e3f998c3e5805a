package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.ByteRanges;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import java.nio.ByteBuffer;

/**
 * One replaceable string for each group. The values of all groups share one buffer. A new value
 * overwrites the old one if it fits. Otherwise the group moves to a range that is at least twice as
 * long, so at most half of the allocated bytes are abandoned.
 */
final class GroupStrings {
  static final int BYTES_PER_GROUP = 3 * Integer.BYTES;

  private final HeapAllocator memory;

  /** Its position is the end of the allocated ranges. */
  private ByteBuffer data;

  private int[] starts = new int[0];
  private int[] lengths = new int[0];

  /** The length of each group's range; 0 only while the group has no value. */
  private int[] capacities = new int[0];

  GroupStrings(HeapAllocator memory) {
    this.memory = memory;
    data = memory.buffer(0);
  }

  void grow(int groups) {
    starts = memory.resize(starts, groups);
    lengths = memory.resize(lengths, groups);
    capacities = memory.resize(capacities, groups);
  }

  boolean hasValue(int group) {
    return capacities[group] > 0;
  }

  /** Compares the value of a group with that of a row. */
  int compare(int group, BytesVector other, int row) {
    return ByteRanges.compare(
        data, starts[group], lengths[group], other.data, other.starts[row], other.lengths[row]);
  }

  void set(int group, BytesVector strings, int row) {
    int length = strings.lengths[row];
    if (!hasValue(group) || capacities[group] < length) {
      allocate(group, Math.max(length, 2L * capacities[group] + 1));
    }
    ByteRanges.copy(strings.data, strings.starts[row], data, starts[group], length);
    lengths[group] = length;
  }

  private void allocate(int group, long capacity) {
    int start = data.position();
    if (data.remaining() < capacity) {
      data = memory.grow(data, start + capacity, start);
    }
    starts[group] = start;
    capacities[group] = (int) capacity;
    data.position(start + capacities[group]);
  }

  void copyTo(int group, BytesVector target, int row) {
    target.set(row, data, starts[group], lengths[group]);
  }
}
