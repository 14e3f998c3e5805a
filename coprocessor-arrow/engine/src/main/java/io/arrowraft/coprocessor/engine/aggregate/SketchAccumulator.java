package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.function.hash.HllRegister;

/**
 * Accumulator for HLL_SKETCH. Each group's register array grows on demand to cover the highest
 * index seen.
 */
final class SketchAccumulator extends Accumulator {
  private static final long ARRAY_HEADER_BYTES = 16;

  private byte[][] sketches = new byte[0][];

  SketchAccumulator(HeapAllocator memory) {
    super(memory);
  }

  @Override
  void grow(int groups) {
    sketches = memory.resize(sketches, groups);
  }

  @Override
  int bytesPerGroup() {
    return Long.BYTES;
  }

  @Override
  void add(Vector values, int[] groupOf, int count) {
    long[] registers = ((LongVector) values).values;
    for (int i = 0; i < count; i++) {
      if (!values.isNull(i)) {
        int group = groupOf[i];
        int index = HllRegister.indexOf(registers[i]);
        byte[] ranks = sketchWith(group, index);
        ranks[index] = (byte) Math.max(ranks[index], HllRegister.rankOf(registers[i]));
      }
    }
  }

  private byte[] sketchWith(int group, int index) {
    byte[] ranks = sketches[group];
    if (ranks == null || index >= ranks.length) {
      int length = 2 * Integer.highestOneBit(index | 1);
      if (ranks == null) {
        memory.reserve(ARRAY_HEADER_BYTES);
      }
      sketches[group] = ranks == null ? memory.bytes(length) : memory.resize(ranks, length);
    }
    return sketches[group];
  }

  @Override
  void emit(int group, int part, Vector target, int row) {
    if (part > 0 || sketches[group] == null) {
      target.markNull(row);
    } else {
      ((BytesVector) target).set(row, sketches[group]);
    }
  }
}
