package io.arrowraft.coprocessor.engine.output;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Dictionary;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.table.DataType;
import java.util.Arrays;

/**
 * Buffers a string column of the pending result batch as an Arrow dictionary and its indices. The
 * dictionary contains only values of the batch's own rows, so an index fits in 16 unsigned bits. It
 * repeats a value if the rows come from several column chunks, or from outside any chunk.
 */
final class DictionaryIndices {
  private static final int ABSENT = -1;

  private final OutputColumn values;
  private final OutputColumn indices;
  private final LongVector scratch;

  /** The index in {@link #values} for each code of {@link #source}. */
  private final int[] indexOfCode;

  private Dictionary source;
  private int valueCount;
  private long decodedBytes;

  /**
   * @param values the column that receives the dictionary's values
   */
  DictionaryIndices(OutputColumn values, HeapAllocator memory) {
    this.values = values;
    indices = new OutputColumn(DataType.SMALLINT, memory);
    scratch = new LongVector(DataType.SMALLINT, memory);
    indexOfCode = memory.resize(new int[0], RowBatch.ROWS_MAX);
  }

  /** Appends rows like {@link OutputColumn#append}. The vector must be resolved. */
  void append(BytesVector text, int from, int to, int rows) {
    boolean coded = text.dictionary != null;
    if (coded && !text.dictionary.equals(source)) {
      source = text.dictionary;
      Arrays.fill(indexOfCode, 0, source.size(), ABSENT);
    }
    scratch.reset(to);
    for (int row = from; row < to; row++) {
      if (text.isNull(row)) {
        scratch.markNull(row);
        continue;
      }
      int index = coded ? indexOfCode[(int) text.codes[row]] : ABSENT;
      if (index == ABSENT) {
        index = valueCount++;
        values.append(text, row, row + 1, index);
        if (coded) {
          indexOfCode[(int) text.codes[row]] = index;
        }
      }
      scratch.values[row] = index;
      decodedBytes += text.lengths[row];
    }
    indices.append(scratch, from, to, rows);
  }

  /** Returns whether the pending batch uses this encoding. Its first rows decide. */
  boolean isInUse() {
    return source != null;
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
    source = null;
    valueCount = 0;
    decodedBytes = 0;
  }
}
