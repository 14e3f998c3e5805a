package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.ByteRanges;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import java.nio.ByteBuffer;

/**
 * Accumulator for MIN and MAX of string and binary values. The values of all groups share one
 * buffer. A new value overwrites the old one if it fits. Otherwise the group moves to a range that
 * is at least twice as long, so at most half of the allocated bytes are abandoned.
 */
final class BytesExtremeAccumulator extends Accumulator {
  private final int sign;
  private final WorkMeter meter;

  /** Its position is the end of the allocated ranges. */
  private ByteBuffer data;

  private int[] starts = new int[0];
  private int[] lengths = new int[0];

  /** The length of each group's range; 0 only while the group has no value. */
  private int[] capacities = new int[0];

  BytesExtremeAccumulator(int sign, HeapAllocator memory, WorkMeter meter) {
    super(memory);
    this.sign = sign;
    this.meter = meter;
    data = memory.buffer(0);
  }

  @Override
  void grow(int groups) {
    starts = memory.resize(starts, groups);
    lengths = memory.resize(lengths, groups);
    capacities = memory.resize(capacities, groups);
  }

  @Override
  int bytesPerGroup() {
    return 3 * Integer.BYTES;
  }

  @Override
  void add(Vector values, int[] groupOf, int count) {
    BytesVector strings = (BytesVector) values;
    for (int row = 0; row < count; row++) {
      meter.charge(strings.lengths[row]);
      if (!strings.nulls[row] && isBetter(strings, row, groupOf[row])) {
        store(strings, row, groupOf[row]);
      }
    }
  }

  private boolean hasValue(int group) {
    return capacities[group] > 0;
  }

  private boolean isBetter(BytesVector strings, int row, int group) {
    if (!hasValue(group)) {
      return true;
    }
    int order =
        ByteRanges.compare(
            strings.data,
            strings.starts[row],
            strings.lengths[row],
            data,
            starts[group],
            lengths[group]);
    return Integer.signum(order) * sign > 0;
  }

  private void store(BytesVector strings, int row, int group) {
    int length = strings.lengths[row];
    if (!hasValue(group) || capacities[group] < length) {
      allocate(group, Math.max(length, 2L * capacities[group] + 1));
    }
    data.put(starts[group], strings.data, strings.starts[row], length);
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

  @Override
  void emit(int group, int part, Vector target, int row) {
    if (part > 0 || !hasValue(group)) {
      target.markNull(row);
    } else {
      ((BytesVector) target).set(row, data, starts[group], lengths[group]);
    }
  }
}
