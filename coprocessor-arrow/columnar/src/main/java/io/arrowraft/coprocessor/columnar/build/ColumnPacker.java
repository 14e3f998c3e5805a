package io.arrowraft.coprocessor.columnar.build;

import io.arrowraft.coprocessor.columnar.chunk.PackedColumn;
import io.arrowraft.coprocessor.columnar.delta.RowBuffer;
import io.arrowraft.coprocessor.engine.source.KeyValueBatch;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.CorruptRowException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Some columns of the same rows, while they are packed. */
final class ColumnPacker {
  private final Map<ScanColumn, PackedColumn.Builder> builders = new LinkedHashMap<>();
  private final RowBuffer rows = new RowBuffer();
  private final KeyValueBatch batch = new KeyValueBatch();

  ColumnPacker(List<ScanColumn> columns) {
    columns.forEach(column -> builders.put(column, PackedColumn.builder(column)));
  }

  void add(Bytes key, Bytes value) {
    rows.add(key, value);
    if (rows.isFull()) {
      flush();
    }
  }

  /** The columns that could be decoded of all rows. */
  Map<ScanColumn, PackedColumn> finish() {
    flush();
    Map<ScanColumn, PackedColumn> packed = new LinkedHashMap<>();
    builders.forEach((column, builder) -> packed.put(column, builder.build()));
    return packed;
  }

  private void flush() {
    if (rows.rows() > 0) {
      rows.drainTo(batch);
      builders.values().removeIf(builder -> !decodes(builder));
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
