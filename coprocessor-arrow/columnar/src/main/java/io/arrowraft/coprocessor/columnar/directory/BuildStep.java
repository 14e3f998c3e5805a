package io.arrowraft.coprocessor.columnar.directory;

import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.keys.KeyRange;
import java.util.List;

/** One pass over the rows of at most one chunk. */
public sealed interface BuildStep {
  KeyRange range();

  List<ScanColumn> columns();

  /** A new chunk from the start of a range on: in a gap, or as the fold of one that is there. */
  record NewChunk(long tableId, KeyRange range, int rowsMax, List<ScanColumn> columns, boolean fold)
      implements BuildStep {}

  /** Further columns for a chunk. */
  record MoreColumns(Chunk chunk, List<ScanColumn> columns) implements BuildStep {
    @Override
    public KeyRange range() {
      return chunk.range();
    }
  }
}
