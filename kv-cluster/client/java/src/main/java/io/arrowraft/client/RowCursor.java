package io.arrowraft.client;

import io.arrowraft.keys.Bytes;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One execution of a {@link RowScan}. All its batches read at the same timestamp. */
final class RowCursor<T> implements Cursor<T> {
  private final Table<T> table;
  private final TableRead<T> read;
  private final RowQuery query;

  /**
   * Whether an update by the transaction can move a row that was returned ahead of the cursor.
   * Returning it again would let a loop over the scan update it twice.
   */
  private final boolean rowsCanMove;

  private final Set<Bytes> returned = new HashSet<>();

  RowCursor(Table<T> table, ReadContext context, RowQuery query) {
    this.table = table;
    this.read = table.read(context);
    this.query = query.withValues(values -> read.keyValues(query.index(), values));
    this.rowsCanMove = context instanceof Transaction && query.index().isPresent();
  }

  @Override
  public Batch<T> fetch(boolean descending, Optional<Bytes> continuation, int limit) {
    RowPage page = page(descending, continuation, limit);
    List<T> items = new ArrayList<>(page.rows().size());
    for (StoredRow stored : page.rows()) {
      if (!rowsCanMove || returned.add(stored.rowKey())) {
        items.add(read.mapping().read(stored.row()));
      }
    }
    return new Batch<>(items, page.continuation());
  }

  @Override
  public boolean hasMore(boolean descending, Bytes continuation) {
    return !page(descending, Optional.of(continuation), 1).rows().isEmpty();
  }

  private RowPage page(boolean descending, Optional<Bytes> continuation, int limit) {
    RowQuery rest = query.descending(descending).continuedAt(continuation);
    return read.await(reader -> table.handle().scan(reader, rest, limit));
  }
}
