package io.arrowraft.client;

import io.arrowraft.client.data.ColumnName;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.internal.mapping.KeyArguments;
import io.arrowraft.client.internal.mapping.RowMapping;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.TableSchema;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A table whose rows are records or {@link Row}s. Open it once with {@link Database#table(String,
 * Class)} and share it between threads; it follows changes of the schema.
 *
 * <p>Each method has two forms. One takes a {@link Transaction} or a {@link Snapshot} as its first
 * argument. The other reads the current data, or writes in a transaction of its own.
 *
 * <h2>Record mapping</h2>
 *
 * <ul>
 *   <li>A component maps to the column of the same name, ignoring case and underscores, or to the
 *       one that {@link ColumnName} names.
 *   <li>Its type is the column's {@linkplain io.arrowraft.table.DataType Java type} or a wider
 *       number type; a record for a STRUCT; a {@code List} or {@code Map} of such types; an enum or
 *       a {@code UUID} for a string; a {@code UUID} or {@code Bytes} for BINARY.
 *   <li>NULL maps to null, or to an empty {@code Optional}. Reading NULL into a primitive fails.
 *   <li>A record may omit columns and struct fields. An insert gives them their defaults, and an
 *       update or upsert leaves them unchanged.
 *   <li>An insert generates a value if the component of an identity column is null or a primitive
 *       zero, and uses the default if that of a NOT NULL column is null. The component of a
 *       generated column is ignored.
 * </ul>
 *
 * <p>A value that does not fit its column is rejected with {@link ErrorCode#INVALID_VALUE}, and the
 * call has no effect.
 *
 * @param <T> the class of the rows
 */
public final class Table<T> {
  private static final Optional<String> PRIMARY_KEY = Optional.empty();

  private final Database database;
  private final TableHandle handle;
  private final Class<T> rowClass;

  /** The mapping for the schema version that was used last. */
  private volatile RowMapping<T> mapping;

  Table(Database database, TableHandle handle, Class<T> rowClass) {
    this.database = database;
    this.handle = handle;
    this.rowClass = rowClass;
    this.mapping = RowMapping.of(rowClass, handle.schema());
  }

  /** Returns the table's name, in the form {@code namespace.table}. */
  public String name() {
    return handle.schema().tableName().toString();
  }

  /** Returns the table's current schema. */
  public TableSchema schema() {
    return database.catalog().schema(name());
  }

  /**
   * Returns the same table with its rows mapped to another record class, or to {@link Row}.
   *
   * @throws InvalidRequestException {@link ErrorCode#RECORD_MISMATCH} if it does not match the
   *     table
   */
  public <R> Table<R> as(Class<R> otherClass) {
    try {
      return new Table<>(database, handle, otherClass);
    } catch (InvalidRequestException mismatch) {
      // The cached schema may be outdated. Opening the table reads the current one.
      return database.table(name(), otherClass);
    }
  }

  /**
   * Returns the index with this case-insensitive name. Its methods fail with {@link
   * ErrorCode#UNKNOWN_INDEX} if it does not exist or is still being built.
   */
  public Index<T> index(String name) {
    return new Index<>(database, this, name);
  }

  /** Returns the current row with this primary key, given as one value per key column. */
  public Optional<T> get(Object... key) {
    return get(database.snapshot(), key);
  }

  /** Returns the row with this primary key, given as one value per key column. */
  public Optional<T> get(ReadContext context, Object... key) {
    TableRead<T> read = read(context);
    return read.one(reader -> handle.get(reader, read.key(PRIMARY_KEY, key)));
  }

  /** Same as {@link #getAll(ReadContext, Collection)}, for the current rows. */
  public List<T> getAll(Collection<?> keys) {
    return getAll(database.snapshot(), keys);
  }

  /**
   * Returns the rows with these primary keys, in key order, with one request per region. Rows that
   * do not exist are omitted.
   *
   * @param keys a value for each row, or a {@code List} of values if the key has several columns
   */
  public List<T> getAll(ReadContext context, Collection<?> keys) {
    TableRead<T> read = read(context);
    List<List<Object>> converted = read.keys(PRIMARY_KEY, keys);
    return read.all(read.await(reader -> handle.getAll(reader, converted)));
  }

  /**
   * Reads and locks the row with this primary key. If it does not exist, the lock prevents its
   * insertion. A pessimistic transaction waits for the lock and returns the latest row. An
   * optimistic transaction returns the row at its start, and its commit fails if another
   * transaction has written the row since.
   */
  public Optional<T> getForUpdate(Transaction transaction, Object... key) {
    TableRead<T> read = write(transaction);
    return read.one(
        reader -> handle.getForUpdate(transaction.writer(), read.key(PRIMARY_KEY, key)));
  }

  /**
   * Same as {@link #getForUpdate}, for several rows and with a choice of how to wait for locks.
   *
   * @param keys as for {@link #getAll(ReadContext, Collection)}
   * @return the rows in key order, without those that do not exist or were skipped
   */
  public List<T> getAllForUpdate(Transaction transaction, Collection<?> keys, LockWaitPolicy wait) {
    TableRead<T> read = write(transaction);
    List<List<Object>> converted = read.keys(PRIMARY_KEY, keys);
    return read.all(
        read.await(reader -> handle.getAllForUpdate(transaction.writer(), converted, wait)));
  }

  /** Returns a scan by primary key. Each execution reads a new snapshot. */
  public RowScan<T> scan() {
    return new RowScan<>(this, database::snapshot, RowQuery.all());
  }

  /** Returns a scan by primary key. */
  public RowScan<T> scan(ReadContext context) {
    return new RowScan<>(this, () -> context, RowQuery.all());
  }

  /** Same as {@link #insert(Transaction, Object)}, in a transaction of its own. */
  public T insert(T row) {
    return database.call(transaction -> insert(transaction, row));
  }

  /**
   * Inserts a row.
   *
   * @return the row as stored, with its generated key and its default values
   * @throws InvalidRequestException {@link ErrorCode#KEY_EXISTS} if its primary key or a unique
   *     index key exists. An optimistic transaction detects a committed row only at its commit
   */
  public T insert(Transaction transaction, T row) {
    return insertAll(transaction, List.of(row)).get(0);
  }

  /** Same as {@link #insertAll(Transaction, Collection)}, in a transaction of its own. */
  public List<T> insertAll(Collection<? extends T> rows) {
    return database.call(transaction -> insertAll(transaction, rows));
  }

  /**
   * Inserts all rows or none, and returns them as stored. See {@link #insert(Transaction, Object)}.
   * For more rows than a transaction can hold, use a {@link #loader}.
   */
  public List<T> insertAll(Transaction transaction, Collection<? extends T> rows) {
    RowMapping<T> current = write(transaction).mapping();
    List<Row> converted = rows.stream().map(current::forInsert).toList();
    // A stored row may not map back, for example if a default is NULL and its component primitive.
    return transaction.atomically(
        () ->
            transaction
                .await(() -> handle.insertReturning(transaction.writer(), converted))
                .stream()
                .map(current::read)
                .toList());
  }

  /** Same as {@link #insertIfAbsent(Transaction, Object)}, in a transaction of its own. */
  public boolean insertIfAbsent(T row) {
    return database.call(transaction -> insertIfAbsent(transaction, row));
  }

  /**
   * Inserts a row unless its primary key or a unique index key exists.
   *
   * @return whether the row was inserted
   */
  public boolean insertIfAbsent(Transaction transaction, T row) {
    Row converted = write(transaction).mapping().forInsert(row);
    return transaction.await(() -> handle.insertIgnore(transaction.writer(), converted));
  }

  /** Same as {@link #update(Transaction, Object)}, in a transaction of its own. */
  public boolean update(T row) {
    return database.call(transaction -> update(transaction, row));
  }

  /**
   * Updates the row with the same primary key. Columns that {@code row} omits are unchanged.
   *
   * @return false if there is no such row
   */
  public boolean update(Transaction transaction, T row) {
    RowMapping<T> current = write(transaction).mapping();
    Row changes = keepingOmittedFields(transaction, current, current.forUpdate(row));
    return transaction.await(() -> handle.update(transaction.writer(), changes));
  }

  /**
   * Updates the row that has the primary key {@code key}, and may change that key. The row is then
   * deleted and inserted under its new key, which is also how a change feed reports it.
   *
   * @param key a value, or a {@code List} of values if the key has several columns
   * @return false if there is no such row
   * @throws InvalidRequestException {@link ErrorCode#KEY_EXISTS} if the new key exists. An
   *     optimistic transaction detects a committed row only at its commit
   */
  public boolean update(Transaction transaction, Object key, T row) {
    TableRead<T> read = write(transaction);
    List<Object> current = read.keyValues(PRIMARY_KEY, KeyArguments.valuesOf(key));
    Row changes =
        read.mapping()
            .keepingOmittedFields(
                read.mapping().forUpdate(row),
                () ->
                    transaction.await(
                        () -> handle.getForUpdate(transaction.writer(), current.toArray())));
    return transaction.await(() -> handle.update(transaction.writer(), current, changes));
  }

  /** Same as {@link #upsert(Transaction, Object)}, in a transaction of its own. */
  public void upsert(T row) {
    database.run(transaction -> upsert(transaction, row));
  }

  /** Updates the row with the same primary key, or inserts the row if there is none. */
  public void upsert(Transaction transaction, T row) {
    RowMapping<T> current = write(transaction).mapping();
    Row changes = keepingOmittedFields(transaction, current, current.forInsert(row));
    boolean complete = changes.columns().size() == current.schema().columns().size();
    transaction.await(
        () ->
            complete
                ? handle.upsert(transaction.writer(), changes)
                : handle.partialUpsert(transaction.writer(), changes));
  }

  /** Same as {@link #delete(Transaction, Object...)}, in a transaction of its own. */
  public boolean delete(Object... key) {
    return database.call(transaction -> delete(transaction, key));
  }

  /**
   * Deletes the row with this primary key, given as one value per key column or as a whole row.
   *
   * @return false if there is no such row
   */
  public boolean delete(Transaction transaction, Object... key) {
    TableRead<T> write = write(transaction);
    if (key != null && key.length == 1 && rowClass.isInstance(key[0])) {
      Row row = write.mapping().forUpdate(rowClass.cast(key[0]));
      return transaction.await(() -> handle.deleteSameKey(transaction.writer(), row));
    }
    Object[] converted = write.key(PRIMARY_KEY, key);
    return transaction.await(() -> handle.delete(transaction.writer(), converted));
  }

  /** Returns a loader, which inserts any number of rows into this table. */
  public Loader<T> loader() {
    return new Loader<>(
        database.waits(),
        (feed, importing) -> {
          RowMapping<T> current = read(database.snapshot()).mapping();
          return feed.run(
              current::forInsert,
              (rows, progress) ->
                  importing.isPresent()
                      ? handle.bulk().importRows(rows, importing.get(), progress)
                      : handle.bulk().load(rows, LoadOptions.defaults(), progress));
        });
  }

  @Override
  public String toString() {
    return name() + " as " + rowClass.getSimpleName();
  }

  TableHandle handle() {
    return handle;
  }

  /** Begins a statement that reads without locks. */
  TableRead<T> read(ReadContext context) {
    context.requireOf(database);
    return statement(context, context.reader());
  }

  /** Begins a statement that writes or locks. */
  TableRead<T> write(Transaction transaction) {
    transaction.requireOf(database);
    return statement(transaction, transaction.writer());
  }

  private TableRead<T> statement(ReadContext context, TransactionalReader reader) {
    TableSchema schema = context.await(() -> handle.schemaAt(reader));
    RowMapping<T> known = mapping;
    if (!known.schema().isSameVersion(schema)) {
      known = RowMapping.of(rowClass, schema);
      mapping = known;
    }
    return new TableRead<>(context, reader, known);
  }

  /** Adds the stored values of the struct fields that the record class does not have. */
  private Row keepingOmittedFields(Transaction transaction, RowMapping<T> current, Row changes) {
    return current.keepingOmittedFields(
        changes, () -> transaction.await(() -> handle.replacedBy(transaction.writer(), changes)));
  }
}
