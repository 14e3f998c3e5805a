package io.arrowraft.coprocessor.engine.output;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.operator.PhysicalOperator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Buffers rows until they fill a result batch. */
public final class OutputOperator extends PhysicalOperator {
  private final int rowsMax;
  private final int bytesMax;

  // The buffers of each column, by its index. A column is in exactly one of the two arrays.
  private final OutputColumn[] scalars;
  private final NestedOutputColumn[] nested;
  private final boolean hasNested;

  private final boolean sendsDictionaries;
  private final HeapAllocator memory;

  /** Created for a scalar column when a result batch first starts with dictionary codes. */
  private final DictionaryIndices[] encoded;

  private int rows;

  // The rows of the last input batch that did not fit and belong to the next result batch.
  private RowBatch rest;
  private int restFrom;
  private int restTo;

  public OutputOperator(
      List<DataType> types,
      int rowsMax,
      int bytesMax,
      boolean sendsDictionaries,
      HeapAllocator memory) {
    super(null);
    this.rowsMax = rowsMax;
    this.bytesMax = bytesMax;
    this.sendsDictionaries = sendsDictionaries;
    this.memory = memory;
    encoded = new DictionaryIndices[types.size()];

    scalars = new OutputColumn[types.size()];
    nested = new NestedOutputColumn[types.size()];
    for (int c = 0; c < types.size(); c++) {
      if (types.get(c).isScalar()) {
        scalars[c] = new OutputColumn(types.get(c), memory);
      } else {
        nested[c] = new NestedOutputColumn(types.get(c), memory);
      }
    }
    hasNested = !types.stream().allMatch(DataType::isScalar);
  }

  @Override
  public void accept(RowBatch batch) {
    if (rest != null) {
      throw new IllegalStateException(
          "Rows were pushed before the pending " + rows + " rows were flushed");
    }
    for (Vector vector : batch.columns) {
      if (vector != null) {
        vector.raiseErrors(batch.count);
      }
    }
    take(batch, 0, batch.count);
  }

  private void take(RowBatch batch, int from, int end) {
    int to = fitting(batch, from, Math.min(end, from + rowsMax - rows));
    if (hasNested) {
      to = appendNested(batch, from, to);
    }
    for (int c = 0; c < scalars.length; c++) {
      if (scalars[c] != null) {
        appendScalar(c, batch.columns[c], from, to);
      }
    }
    rows += to - from;

    rest = to < end ? batch : null;
    restFrom = to;
    // Saved separately because a limit operator restores the batch's count when this call returns.
    restTo = end;
  }

  private void appendScalar(int c, Vector vector, int from, int to) {
    if (sendsDictionaries
        && vector instanceof BytesVector text
        && (isEncoded(c) || (rows == 0 && text.dictionary != null))) {
      if (encoded[c] == null) {
        encoded[c] = new DictionaryIndices(scalars[c], memory);
      }
      encoded[c].append(text, from, to, rows);
    } else {
      scalars[c].append(vector, from, to, rows);
    }
  }

  private boolean isEncoded(int c) {
    return encoded[c] != null && encoded[c].isInUse();
  }

  /**
   * Returns the exclusive end of the rows that fit, such that no column exceeds the batch's byte
   * limit by more than one row.
   */
  private int fitting(RowBatch batch, int from, int to) {
    long left = bytesMax - dataBytes();
    int end = to;
    for (Vector vector : batch.columns) {
      if (vector instanceof BytesVector text && text.bytesOf(to) >= left) {
        long columnLeft = left;
        for (int row = from; row < end; row++) {
          columnLeft -= text.lengths[row];
          if (columnLeft <= 0) {
            end = row + 1;
          }
        }
      }
    }
    return end;
  }

  /**
   * Appends the nested columns one row at a time, because the size of a value is known only once it
   * is expanded. Stops after the row that fills the batch, and returns the exclusive end of the
   * rows.
   */
  private int appendNested(RowBatch batch, int from, int to) {
    long left = bytesMax - dataBytes();
    int row = from;
    for (; row < to && (left > 0 || row == from); row++) {
      for (int c = 0; c < nested.length; c++) {
        if (nested[c] != null) {
          left += nested[c].dataBytes();
          nested[c].append((BytesVector) batch.columns[c], row);
          left -= nested[c].dataBytes();
        }
      }
    }
    for (NestedOutputColumn column : nested) {
      if (column != null) {
        column.finish();
      }
    }
    return row;
  }

  private long dataBytes() {
    long bytes = 0;
    for (int c = 0; c < scalars.length; c++) {
      if (isEncoded(c)) {
        bytes += encoded[c].decodedBytes();
      } else {
        bytes += scalars[c] != null ? scalars[c].dataBytes() : nested[c].dataBytes();
      }
    }
    return bytes;
  }

  /** Returns whether the batch must be flushed before more rows are pushed. */
  public boolean isFull() {
    return rest != null || rows >= rowsMax || dataBytes() >= bytesMax;
  }

  /** Encodes the buffered rows. Returns empty if there are none. */
  public Optional<EncodedBatch> flush(BatchEncoder encoder) {
    if (rows == 0) {
      return Optional.empty();
    }
    List<FieldBuffers> fields = new ArrayList<>();
    SortedMap<Integer, FieldBuffers> dictionaries = new TreeMap<>();
    for (int c = 0; c < scalars.length; c++) {
      if (isEncoded(c)) {
        dictionaries.put(c, encoded[c].dictionary());
        fields.add(encoded[c].indices(rows));
      } else {
        fields.addAll(scalars[c] != null ? List.of(scalars[c].buffers(rows)) : nested[c].buffers());
      }
    }
    EncodedBatch result = new EncodedBatch(encoder.encode(dictionaries, fields, rows), rows);
    dictionaries.keySet().forEach(c -> encoded[c].clear());
    for (int c = 0; c < scalars.length; c++) {
      if (scalars[c] != null) {
        scalars[c].clear();
      } else {
        nested[c].clear();
      }
    }
    rows = 0;
    if (rest != null) {
      take(rest, restFrom, restTo);
    }
    return Optional.of(result);
  }

  @Override
  public boolean satisfied() {
    return false;
  }
}
