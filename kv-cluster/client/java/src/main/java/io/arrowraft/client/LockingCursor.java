package io.arrowraft.client;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import java.util.Optional;
import java.util.function.Predicate;

/** One execution of {@link RowScan#forUpdate()}. */
final class LockingCursor<T> implements Cursor<T> {
  private final Table<T> table;
  private final Transaction transaction;
  private final TableRead<T> read;
  private final RowQuery query;
  private final LockWaitPolicy wait;
  private final Predicate<Row> filter;

  LockingCursor(
      Table<T> table,
      Transaction transaction,
      RowQuery query,
      LockWaitPolicy wait,
      Optional<Predicate<? super T>> filter) {
    this.table = table;
    this.transaction = transaction;
    this.read = table.write(transaction);
    this.query = query.withValues(values -> read.keyValues(query.index(), values));
    this.wait = wait;
    this.filter = row -> filter.isEmpty() || filter.get().test(read.mapping().read(row));
  }

  @Override
  public Batch<T> fetch(boolean descending, Optional<Bytes> continuation, int limit) {
    RowQuery rest = query.descending(descending).continuedAt(continuation);
    RowPage page =
        transaction.await(
            () -> table.handle().scanForUpdate(transaction.writer(), rest, filter, limit, wait));
    return new Batch<>(read.all(page.rows()), page.continuation());
  }

  @Override
  public boolean needsSingleBatch() {
    return true;
  }

  /** Finding out would lock a further row, so the last page may be empty instead. */
  @Override
  public boolean hasMore(boolean descending, Bytes continuation) {
    return true;
  }
}
