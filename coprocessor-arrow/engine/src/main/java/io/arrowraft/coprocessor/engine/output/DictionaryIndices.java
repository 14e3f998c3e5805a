package io.arrowraft.coprocessor.engine.output;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.CodeMap;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.table.DataType;

/**
 * Buffers a string column of the pending result batch as an Arrow dictionary and its indices. The
 * dictionary contains only values of the batch's own rows, so an index fits in 16 unsigned bits. It
 * repeats a value if the rows come from several column chunks, or from outside any chunk.
 */
final class DictionaryIndices {
  private final OutputColumn values;
  private final OutputColumn indices;
  private final LongVector scratch;

  /** The index in {@link #values} for each code of the input. */
  private final CodeMap indexByCode;

  /** The input rows whose strings are not in {@link #values} yet, and those strings. */
  private final int[] newRows;

  private final BytesVector newValues;
  private boolean inUse;
  private int valueCount;
  private long decodedBytes;

  /**
   * @param values the column that receives the dictionary's values
   */
  DictionaryIndices(OutputColumn values, HeapAllocator memory) {
    this.values = values;
    indices = new OutputColumn(DataType.SMALLINT, memory);
    scratch = new LongVector(DataType.SMALLINT, memory);
    indexByCode = new CodeMap(memory);
    newRows = memory.ints(RowBatch.ROWS_MAX);
    newValues = new BytesVector(DataType.BINARY, memory);
  }

  /** Appends rows like {@link OutputColumn#append}. The vector must be resolved. */
  void append(BytesVector text, int from, int to, int rows) {
    inUse = true;
    int newCount = assignIndices(text, from, to);
    indices.append(scratch, from, to, rows);
    if (newCount > 0) {
      newValues.gather(text, newRows, newCount);
      values.append(newValues, 0, newCount, valueCount);
      valueCount += newCount;
    }
  }

  /** Writes each row's index to {@link #scratch}, and returns the number of {@link #newRows}. */
  private int assignIndices(BytesVector text, int from, int to) {
    boolean coded = text.dictionary != null;
    int[] knownIndices = coded ? indexByCode.valuesFor(text.dictionary) : null;
    int newCount = 0;
    scratch.reset(to);
    for (int row = from; row < to; row++) {
      if (text.isNull(row)) {
        scratch.markNull(row);
        continue;
      }
      int index = coded ? knownIndices[(int) text.codes[row]] : CodeMap.ABSENT;
      if (index == CodeMap.ABSENT) {
        index = valueCount + newCount;
        newRows[newCount++] = row;
        if (coded) {
          knownIndices[(int) text.codes[row]] = index;
        }
      }
      scratch.values[row] = index;
      decodedBytes += text.lengths[row];
    }
    return newCount;
  }

  /** Returns whether the pending batch uses this encoding. Its first rows decide. */
  boolean isInUse() {
    return inUse;
  }

  /** Returns the size of the strings without the encoding, which a client may have to allocate. */
  long decodedBytes() {
    return decodedBytes;
  }

  FieldBuffers dictionary() {
    return values.buffers(valueCount);
  }

  FieldBuffers indices(int rows) {
    return indices.buffers(rows);
  }

  /** Clears the indices. The owner of the values clears them. */
  void clear() {
    indices.clear();
    indexByCode.clear();
    inUse = false;
    valueCount = 0;
    decodedBytes = 0;
  }
}
