package io.arrowraft.client;

import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.rows.IndexHandle;
import io.arrowraft.rows.RowQuery;
import java.util.List;
import java.util.Optional;

/**
 * Reads the rows of a table through a secondary index. An index always changes in the same
 * transaction as its rows. Obtain it from {@link Table#index}.
 *
 * @param <T> the class of the rows
 */
public final class Index<T> {
  private final Database database;
  private final Table<T> table;
  private final IndexHandle handle;

  Index(Database database, Table<T> table, String name) {
    this.database = database;
    this.table = table;
    this.handle = table.handle().index(name);
  }

  /** Returns the name of the index. */
  public String name() {
    return handle.name();
  }

  /** Same as {@link #get(ReadContext, Object...)}, for the current row. */
  public Optional<T> get(Object... values) {
    return get(database.snapshot(), values);
  }

  /**
   * Looks up a row in a unique index, by one non-null value per index column.
   *
   * @throws InvalidRequestException if the index is not unique; use {@link #scan()} with a {@link
   *     RowScan#prefix prefix} instead
   */
  public Optional<T> get(ReadContext context, Object... values) {
    TableRead<T> read = table.read(context);
    return read.one(reader -> handle.get(reader, read.key(Optional.of(name()), values)));
  }

  /** Same as {@link #getAll(ReadContext, List)}, for the current rows. */
  public List<List<T>> getAll(List<?> keys) {
    return getAll(database.snapshot(), keys);
  }

  /**
   * Looks up many keys in any index, for example for a join. Reads the index entries of all keys
   * concurrently, and then the rows in one batch.
   *
   * @param keys for each look-up, a value of the first index column, or a {@code List} of values of
   *     the leading columns. A null value matches NULL
   * @return for each element of {@code keys}, the matching rows in index order
   */
  public List<List<T>> getAll(ReadContext context, List<?> keys) {
    TableRead<T> read = table.read(context);
    List<List<Object>> converted = read.keys(Optional.of(name()), keys);
    return read.await(reader -> handle.getAll(reader, converted)).stream().map(read::all).toList();
  }

  /**
   * Same as {@link #get(ReadContext, Object...)}, but locks the row like {@link
   * Table#getForUpdate}. If there is no such row, the lock prevents the insertion of one with these
   * values.
   */
  public Optional<T> getForUpdate(Transaction transaction, Object... values) {
    TableRead<T> read = table.write(transaction);
    return read.one(
        reader -> handle.getForUpdate(transaction.writer(), read.key(Optional.of(name()), values)));
  }

  /** Returns a scan in index order. Each execution reads a new snapshot. */
  public RowScan<T> scan() {
    return new RowScan<>(table, database::snapshot, RowQuery.byIndex(name()));
  }

  /**
   * Returns a scan in index order. In a transaction it returns each row once, even if the
   * transaction moves the row within the index meanwhile, and keeps the returned keys in memory for
   * that purpose.
   */
  public RowScan<T> scan(ReadContext context) {
    return new RowScan<>(table, () -> context, RowQuery.byIndex(name()));
  }

  @Override
  public String toString() {
    return "Index " + name() + " of " + table;
  }
}
