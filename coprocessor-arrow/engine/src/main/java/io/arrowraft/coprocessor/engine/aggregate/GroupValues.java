package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.table.DataType;

/** One replaceable value of a scalar type for each group. A value is NULL until it is set. */
final class GroupValues {
  private final HeapAllocator memory;
  private boolean[] present = new boolean[0];

  /** Null for a string type, because a vector does not reuse the bytes of a replaced string. */
  private final Vector numbers;

  private final GroupStrings strings;

  GroupValues(DataType type, HeapAllocator memory) {
    this.memory = memory;
    strings = new GroupStrings(memory);
    numbers = type.isByteString() ? null : Vector.of(type, memory);
  }

  void grow(int groups) {
    present = memory.resize(present, groups);
    if (numbers == null) {
      strings.grow(groups);
    } else {
      numbers.reserve(groups);
    }
  }

  int bytesPerGroup() {
    return 1 + (numbers == null ? GroupStrings.BYTES_PER_GROUP : numbers.bytesPerRow());
  }

  boolean isNull(int group) {
    return !present[group];
  }

  /** Compares the value of a group with that of a row. Neither may be NULL. */
  int compare(int group, Vector other, int row) {
    return other instanceof BytesVector text
        ? strings.compare(group, text, row)
        : numbers.compareValue(group, other, row);
  }

  void set(int group, Vector source, int row) {
    present[group] = !source.isNull(row);
    if (!present[group]) {
      return;
    }
    if (source instanceof BytesVector text) {
      strings.set(group, text, row);
    } else {
      numbers.copyValue(group, source, row);
    }
  }

  void copyTo(int group, Vector target, int row) {
    if (isNull(group)) {
      target.markNull(row);
    } else if (target instanceof BytesVector text) {
      strings.copyTo(group, text, row);
    } else {
      target.copyValue(row, numbers, group);
    }
  }
}
