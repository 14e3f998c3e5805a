package io.arrowraft.rows;

import io.arrowraft.keys.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * One page of a table scan.
 *
 * @param rows the rows, in scan order
 * @param continuation the key at which to resume if the limit was reached: the start of the
 *     remaining range, or its end for a descending scan. Empty once the range is exhausted
 */
public record RowPage(List<StoredRow> rows, Optional<Bytes> continuation) {
  public RowPage {
    rows = List.copyOf(rows);
  }
}
