package io.arrowraft.client;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.rows.RowQuery;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A scan of a table's rows, in the order of the primary key or of an index. A table without a
 * primary key is ordered by its {@code CLUSTER BY} or {@code PARTITIONED BY} columns, if any. Each
 * method returns a modified copy.
 *
 * <p>The range consists of an optional {@link #prefix}, which fixes the leading key columns, and
 * optional bounds on the columns that follow. With an index on {@code (customer, day)}:
 *
 * <pre>{@code
 * orders.index("by_customer").scan().prefix("ada").atLeast(monday).descending().limit(10).list();
 * }</pre>
 *
 * <p>A bound with several values compares them column by column, like SQL's {@code (a, b) >= (1,
 * 2)}. NULL sorts first, and a row in which the first bounded column is NULL is never within
 * bounds. A later bound replaces an earlier one on the same side. Each value must fit its column's
 * type.
 *
 * @param <T> the class of the rows
 */
public final class RowScan<T> extends Scan<T> {
  private final Table<T> table;
  private final Supplier<? extends ReadContext> context;
  private final RowQuery query;

  RowScan(Table<T> table, Supplier<? extends ReadContext> context, RowQuery query) {
    this(table, context, query, false, Long.MAX_VALUE);
  }

  private RowScan(
      Table<T> table,
      Supplier<? extends ReadContext> context,
      RowQuery query,
      boolean descending,
      long limit) {
    super(() -> new RowCursor<>(table, context.get(), query), descending, limit);
    this.table = table;
    this.context = context;
    this.query = query;
  }

  /** Selects the rows whose leading key columns equal the values. A null value matches NULL. */
  public RowScan<T> prefix(@Nullable Object @Nullable ... values) {
    return with(query.prefix(values == null ? new Object[] {null} : values));
  }

  /** Sets an inclusive lower bound on the key columns after the prefix. */
  public RowScan<T> atLeast(Object... values) {
    return with(query.atLeast(values));
  }

  /** Sets an exclusive lower bound on the key columns after the prefix. */
  public RowScan<T> greaterThan(Object... values) {
    return with(query.greaterThan(values));
  }

  /** Sets an inclusive upper bound on the key columns after the prefix. */
  public RowScan<T> atMost(Object... values) {
    return with(query.atMost(values));
  }

  /** Sets an exclusive upper bound on the key columns after the prefix. */
  public RowScan<T> lessThan(Object... values) {
    return with(query.lessThan(values));
  }

  /** Sets both bounds so that the string column after the prefix starts with {@code text}. */
  public RowScan<T> startsWith(String text) {
    return with(query.startsWith(text));
  }

  /** Returns a scan of only the given columns, in the given order. */
  public RowScan<Row> select(String... columns) {
    return new RowScan<>(
        table.as(Row.class), context, query.select(List.of(columns)), descending, limit);
  }

  /**
   * Returns a scan that maps the rows to another record class, usually one with fewer components.
   *
   * @throws InvalidRequestException {@link ErrorCode#RECORD_MISMATCH} if it does not match the
   *     table
   */
  public <R extends Record> RowScan<R> select(Class<R> rowClass) {
    return new RowScan<>(table.as(rowClass), context, query.selectAll(), descending, limit);
  }

  /**
   * Returns a scan that locks the rows that it returns, like SQL's {@code SELECT ... FOR UPDATE}.
   * It reads and locks all rows up to its {@link #limit} before it returns the first one. Other
   * transactions can still insert rows into the range.
   *
   * <p>A pessimistic transaction waits for the locks and returns the latest committed rows. A row
   * that leaves the range during the wait is not returned, but stays locked. An optimistic
   * transaction returns the rows at its start, and its commit fails if one of them has been written
   * since.
   *
   * @throws InvalidRequestException when the scan is executed, if it was not created with a {@link
   *     Transaction}
   */
  public Scan<T> forUpdate() {
    return forUpdate(LockWaitPolicy.WAIT);
  }

  /**
   * Same as {@link #forUpdate()}, with a choice of how a pessimistic transaction waits for locks.
   */
  public Scan<T> forUpdate(LockWaitPolicy wait) {
    return locking(wait, Optional.empty());
  }

  /**
   * Same as {@link #forUpdate(LockWaitPolicy)}, but locks, counts and returns only the rows that
   * match {@code filter}.
   *
   * @param filter may be called several times for a row. It runs on the client's network thread, so
   *     it must be fast and cannot use the database
   */
  public Scan<T> forUpdate(LockWaitPolicy wait, Predicate<? super T> filter) {
    return locking(wait, Optional.of(filter));
  }

  private Scan<T> locking(LockWaitPolicy wait, Optional<Predicate<? super T>> filter) {
    return new Scan<>(
        () -> new LockingCursor<>(table, transaction(), query, wait, filter), descending, limit);
  }

  private Transaction transaction() {
    if (context.get() instanceof Transaction transaction) {
      return transaction;
    }
    throw new InvalidRequestException(
        ErrorCode.INVALID_ARGUMENT,
        "A scan of table "
            + table.name()
            + " can lock rows only in a transaction. Use scan(transaction).forUpdate().");
  }

  @Override
  public RowScan<T> descending() {
    return new RowScan<>(table, context, query, true, limit);
  }

  @Override
  public RowScan<T> limit(long count) {
    return new RowScan<>(table, context, query, descending, count);
  }

  private RowScan<T> with(RowQuery changed) {
    return new RowScan<>(table, context, changed, descending, limit);
  }
}
