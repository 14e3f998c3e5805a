package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;

/** A scratch array for copies of argument values, shared by all row functions of an execution. */
final class ScratchArray {
  private final HeapAllocator memory;
  private byte[] bytes = new byte[0];

  ScratchArray(HeapAllocator memory) {
    this.memory = memory;
  }

  /** Overwrites the start of the array with one value of a vector. */
  byte[] copyOf(BytesVector vector, int row) {
    int length = vector.lengths[row];
    if (bytes.length < length) {
      bytes = memory.resize(bytes, length + length / 4);
    }
    vector.data.get(vector.starts[row], bytes, 0, length);
    return bytes;
  }
}
