package io.arrowraft.coprocessor.columnar.build;

import io.arrowraft.coprocessor.columnar.chunk.PackedColumn;
import io.arrowraft.coprocessor.columnar.delta.RowBuffer;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded;
import io.arrowraft.coprocessor.engine.source.EncodedRowBatch;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.variant.UnsupportedVariantException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes several columns of the same rows within a memory limit. Until then, the columns are held
 * decoded in memory. They can be much larger than the stored rows, because NULLs, default values
 * and padding are expanded for every row. Columns that do not fit are deferred to another pass. A
 * column that does not fit by itself is not built, and is read from the row store instead.
 */
final class ColumnPacker {
  private static final long UNPACKED_BYTES_MAX = 64 << 20;

  /**
   * Hard memory limit for one pass, in bytes. Besides the decoded values, it covers spare buffer
   * capacity and the encoded columns.
   */
  private static final long MEMORY_BYTES_MAX = 96 << 20;

  /** A column under construction, with the allocator for all of its memory. */
  private record Pending(PackedColumn.Builder builder, MemoryBudget.StateAllocator memory) {}

  private final MemoryBudget budget = MemoryBudget.standalone(MEMORY_BYTES_MAX);
  private final Map<ScanColumn, Pending> pending = new LinkedHashMap<>();
  private final List<ScanColumn> attempted;
  private final RowBuffer rows = new RowBuffer();
  private final EncodedRowBatch batch = new EncodedRowBatch(budget);

  ColumnPacker(List<ScanColumn> columns) {
    attempted = new ArrayList<>(columns);
    for (ScanColumn column : columns) {
      MemoryBudget.StateAllocator memory = budget.new StateAllocator();
      memory.fixBaseline();
      pending.put(column, new Pending(PackedColumn.builder(column, memory), memory));
    }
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
    for (ScanColumn column : List.copyOf(pending.keySet())) {
      try {
        PackedColumn built = pending.get(column).builder().build();
        remove(column);
        budget.reserve(built.byteSize()); // fits in the memory that remove() released
        packed.put(column, built);
      } catch (MemoryLimitExceeded exceeded) {
        removeForLackOfMemory(column, pending.size() + packed.size() == 1);
      }
    }
    return new BuiltColumns(packed, attempted);
  }

  private void flush() {
    if (rows.rows() == 0) {
      return;
    }
    int storedBytes = rows.bytes();
    rows.drainTo(batch);
    long taken = 0;
    for (ScanColumn column : List.copyOf(pending.keySet())) {
      PackedColumn.Builder builder = pending.get(column).builder();
      long needed = builder.unpackedBytesWith(batch.rows(), storedBytes);
      if (taken + needed > UNPACKED_BYTES_MAX) {
        removeForLackOfMemory(column, needed > UNPACKED_BYTES_MAX);
        continue;
      }
      try {
        taken += builder.add(batch).unpackedBytesWith(0, 0);
      } catch (MemoryLimitExceeded exceeded) {
        removeForLackOfMemory(column, pending.size() == 1);
      } catch (CorruptRowException | UnsupportedVariantException unreadable) {
        // Read this column from the row store, where such a row fails only the plans whose
        // filters accept it.
        remove(column);
      }
    }
  }

  /**
   * Drops a column from this pass. It is retried in a later pass unless it is too large by itself.
   */
  private void removeForLackOfMemory(ScanColumn column, boolean tooLargeAlone) {
    remove(column);
    if (!tooLargeAlone) {
      attempted.remove(column);
    }
  }

  private void remove(ScanColumn column) {
    pending.remove(column).memory().releaseAll();
  }
}
