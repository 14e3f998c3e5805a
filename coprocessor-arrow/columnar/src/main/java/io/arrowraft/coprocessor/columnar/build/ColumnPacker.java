package io.arrowraft.coprocessor.columnar.build;

import io.arrowraft.coprocessor.columnar.chunk.PackedColumn;
import io.arrowraft.coprocessor.columnar.delta.RowBuffer;
import io.arrowraft.coprocessor.engine.source.KeyValueBatch;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.CorruptRowException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Some columns of the same rows, while they are packed. Until then they lie in memory unpacked, and
 * may be far larger than the rows: NULLs, defaults and padding are stored once or not at all. So
 * columns for which there is no room wait for another pass, and one that alone has none is left to
 * the rows.
 */
final class ColumnPacker {
  private static final long UNPACKED_BYTES_MAX = 64 << 20;

  private final Map<ScanColumn, PackedColumn.Builder> builders = new LinkedHashMap<>();
  private final List<ScanColumn> tried;
  private final RowBuffer rows = new RowBuffer();
  private final KeyValueBatch batch = new KeyValueBatch();

  ColumnPacker(List<ScanColumn> columns) {
    tried = new ArrayList<>(columns);
    columns.forEach(column -> builders.put(column, PackedColumn.builder(column)));
  }

  void add(Bytes key, Bytes value) {
    rows.add(key, value);
    if (rows.isFull()) {
      flush();
    }
  }

  BuiltColumns finish() {
    flush();
    Map<ScanColumn, PackedColumn> packed = new LinkedHashMap<>();
    builders.forEach((column, builder) -> packed.put(column, builder.build()));
    return new BuiltColumns(packed, tried);
  }

  private void flush() {
    if (rows.rows() == 0) {
      return;
    }
    int storedBytes = rows.bytes();
    rows.drainTo(batch);
    long taken = 0;
    for (ScanColumn column : List.copyOf(builders.keySet())) {
      PackedColumn.Builder builder = builders.get(column);
      long needed = builder.unpackedBytesWith(batch.rows(), storedBytes);
      if (needed > UNPACKED_BYTES_MAX) {
        builders.remove(column);
      } else if (taken + needed > UNPACKED_BYTES_MAX) {
        builders.remove(column);
        tried.remove(column);
      } else if (decodes(builder)) {
        taken += builder.unpackedBytesWith(0, 0);
      } else {
        builders.remove(column);
      }
    }
  }

  private boolean decodes(PackedColumn.Builder builder) {
    try {
      builder.add(batch);
      return true;
    } catch (CorruptRowException odd) {
      // Left to the row path, which tells those plans of it whose filters let the row pass.
      return false;
    }
  }
}
