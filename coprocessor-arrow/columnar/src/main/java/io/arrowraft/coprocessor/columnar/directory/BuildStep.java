package io.arrowraft.coprocessor.columnar.directory;

import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.keys.KeyRange;
import java.util.List;

/** A unit of build work: one pass over the rows of at most one chunk. */
public sealed interface BuildStep {
  KeyRange range();

  List<ScanColumn> columns();

  /**
   * Builds a new chunk from the start of a range, either to fill a gap or to fold (rebuild) an
   * existing chunk.
   */
  record NewChunk(long tableId, KeyRange range, int rowsMax, List<ScanColumn> columns, boolean fold)
      implements BuildStep {}

  /** Adds columns to an existing chunk. */
  record MoreColumns(Chunk chunk, List<ScanColumn> columns) implements BuildStep {
    @Override
    public KeyRange range() {
      return chunk.range();
    }
  }
}
