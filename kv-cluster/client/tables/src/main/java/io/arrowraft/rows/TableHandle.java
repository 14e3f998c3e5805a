package io.arrowraft.rows;

import io.arrowraft.catalog.lease.SchemaCache;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.layout.RowColumnLayout;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.LatestValue;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A handle for reading and writing a table. The schema may change while the handle is in use. Each
 * call uses the schema that was current when its transaction or snapshot began, and a transaction
 * whose schema is superseded before it commits is aborted with {@link ErrorCode#SCHEMA_CHANGED}.
 *
 * <p>A handle from {@link OpenTables#openPinned} uses one schema version only, and every call fails
 * with {@link ErrorCode#SCHEMA_CHANGED} if its transaction or snapshot has another one.
 *
 * <p>Rows that do not match the schema are rejected with {@link InvalidRequestException} before
 * anything is buffered. The exception is either thrown by the call or reported through its future.
 * Each call's future must complete before the transaction commits.
 */
public final class TableHandle {
  private final SchemaCache schemas;
  private final Transactions transactions;
  private final OpenTables tables;
  private final boolean pinned;
  private volatile TableView latest;

  /** The column order that the caller of {@link #row} is assumed to use. */
  private volatile RowColumnLayout positional;

  TableHandle(OpenTables tables, TableSchema schema, boolean pinned) {
    this.latest = new TableView(schema);
    this.positional = latest.shape();
    this.pinned = pinned;
    this.tables = tables;
    this.schemas = tables.cacheOf(schema.tableName());
    this.transactions = tables.transactions();
  }

  /**
   * Returns the newest schema that this client has seen, or the schema that the handle is pinned
   * to.
   */
  public TableSchema schema() {
    return newest().schema();
  }

  /**
   * Builds a row from values in the order of the table's columns. The values stay bound to those
   * columns if the schema changes before the row is written.
   *
   * @throws InvalidRequestException {@link ErrorCode#SCHEMA_CHANGED} if columns have changed their
   *     positions since the table was opened
   */
  public Row row(Object... values) {
    TableView view = newest();
    Row row = view.row(values);
    RowColumnLayout known = positional;
    if (!view.shape().isLayoutOf(known)) {
      if (!view.shape().isUnambiguousAfter(known)) {
        throw new InvalidRequestException(
            ErrorCode.SCHEMA_CHANGED,
            "The columns of table %s changed from %s to %s, so values cannot be matched by position. Reopen the table, or build the row by column name."
                .formatted(view.schema().tableName(), known.columns(), view.shape().columns()));
      }
      positional = view.shape();
    }
    return row;
  }

  /** Returns an API that runs each write in a separate transaction. */
  public AutoCommit autoCommit() {
    return new AutoCommit(this, transactions);
  }

  /** Returns an API that loads many rows, not atomically. */
  public BulkWrites bulk() {
    return new BulkWrites(tables, this);
  }

  // Writing.

  /**
   * Inserts a row. Fails with {@link ErrorCode#KEY_EXISTS} if a row with the same primary key or
   * unique index key exists; the error names the table, the index and the key. An optimistic
   * transaction fails at commit, and a pessimistic transaction fails immediately.
   */
  public CompletableFuture<Void> insert(WritableTransaction transaction, Row row) {
    return insertAll(transaction, List.of(row));
  }

  /** Inserts multiple rows. See {@link #insert}. */
  public CompletableFuture<Void> insertAll(WritableTransaction transaction, List<Row> rows) {
    return insertReturning(transaction, rows).thenApply(added -> null);
  }

  /**
   * Same as {@link #insertAll}, but returns the rows with their generated keys and default values.
   */
  public CompletableFuture<List<Row>> insertReturning(
      WritableTransaction transaction, List<Row> rows) {
    return writing(transaction, writes -> writes.insertAll(rows));
  }

  /**
   * Inserts a row unless its primary key or a unique index key already exists. Returns whether it
   * was inserted.
   */
  public CompletableFuture<Boolean> insertIgnore(WritableTransaction transaction, Row row) {
    return writing(transaction, writes -> writes.insertIgnore(row));
  }

  /** Inserts a row, replacing any existing row with the same primary key. */
  public CompletableFuture<Void> upsert(WritableTransaction transaction, Row row) {
    return writing(transaction, writes -> writes.upsert(row));
  }

  /**
   * Same as {@link #upsert}, but an existing row keeps its values in the columns that {@code row}
   * omits. Unlike {@code upsert}, this always reads the row first.
   */
  public CompletableFuture<Void> partialUpsert(WritableTransaction transaction, Row row) {
    return writing(transaction, writes -> writes.partialUpsert(row));
  }

  /** Returns a function that builds a row from one value for each of the given columns. */
  public Function<Object[], Row> rowsOf(List<String> columns) {
    return Projection.of(newest(), columns)::row;
  }

  /**
   * Updates the given columns of a row.
   *
   * @param changes the primary key columns and the columns to update
   * @return whether the row exists
   */
  public CompletableFuture<Boolean> update(WritableTransaction transaction, Row changes) {
    return writing(transaction, writes -> writes.update(changes));
  }

  /**
   * Same as {@link #update}, but identifies the row by its current primary key. If {@code changes}
   * has another primary key, the row is deleted and inserted under that key, and the call can fail
   * like {@link #insert}.
   */
  public CompletableFuture<Boolean> update(
      WritableTransaction transaction, List<?> primaryKey, Row changes) {
    return writing(
        transaction, writes -> writes.updateAt(writes.keyOf(primaryKey.toArray()), changes));
  }

  /** Same as {@link #update(WritableTransaction, List, Row)}, but takes the row key. */
  public CompletableFuture<Boolean> updateAt(
      WritableTransaction transaction, Bytes rowKey, Row changes) {
    return writing(transaction, writes -> writes.updateAt(rowKey, changes));
  }

  /** Deletes the row with the given primary key. Returns whether the row existed. */
  public CompletableFuture<Boolean> delete(WritableTransaction transaction, Object... primaryKey) {
    return writing(transaction, writes -> writes.deleteAt(writes.keyOf(primaryKey)));
  }

  /** Same as {@link #delete}, but takes the primary key from {@code row}. */
  public CompletableFuture<Boolean> deleteSameKey(WritableTransaction transaction, Row row) {
    return reading(transaction, view -> delete(transaction, view.codec().primaryKeyOf(row)));
  }

  /** Same as {@link #delete}, but identifies the row by its row key. */
  public CompletableFuture<Boolean> deleteAt(WritableTransaction transaction, Bytes rowKey) {
    return writing(transaction, writes -> writes.deleteAt(rowKey));
  }

  /**
   * Applies edits that belong to one statement. Other edits of the statement may be applied by
   * other tasks of a distributed transaction.
   *
   * <p>The edits are unordered, except that the last of several upserts of the same key wins. Each
   * row may be referenced only once, but a new row may reuse the primary key or a unique index key
   * of a row that the statement deletes. The commit verifies that such a key was actually freed.
   * The actions of foreign keys are not applied, so a row that others refer to cannot be removed.
   */
  public CompletableFuture<Void> edit(OptimisticTransaction transaction, List<RowEdit> edits) {
    return reading(
        transaction,
        view -> {
          TableWriter writer =
              new TableWriter(
                  tables, view, transaction, WriteOptions.of(WriteOptions.ForeignKeys.RESTRICTING));
          return writer.writing(() -> new RowEdits(writer).apply(edits));
        });
  }

  /** Returns an empty batch, for a statement that reads and changes many rows. */
  public CompletableFuture<TableWriteBatch> batch(WritableTransaction transaction) {
    return batch(transaction, WriteOptions.of(WriteOptions.ForeignKeys.CASCADING));
  }

  /** Same as {@link #batch(WritableTransaction)}, with the settings of a session. */
  public CompletableFuture<TableWriteBatch> batch(
      WritableTransaction transaction, WriteOptions options) {
    return reading(
        transaction,
        view ->
            CompletableFuture.completedFuture(
                new TableWriteBatch(new TableWriter(tables, view, transaction, options))));
  }

  /**
   * Returns the storage key of a row.
   *
   * @param rowId the primary key values, or the hidden row id if the table has no primary key. If
   *     columns precede the row id in the key, it is the encoded handle as a {@code byte[]}
   */
  public Bytes rowKey(Object... rowId) {
    TableView view = newest();
    if (view.hasHiddenRowId() && view.schema().primaryKey().isComposite()) {
      if (rowId.length != 1 || !(rowId[0] instanceof byte[] handle)) {
        throw new InvalidRequestException(
            ErrorCode.INVALID_ARGUMENT,
            "A row id does not identify a row of table "
                + view.schema().tableName()
                + " because the table is partitioned or clustered. Use the key that a scan returns.");
      }
      return new KeyBuilder()
          .raw(TableKeys.rowPrefix(view.schema().tableId()))
          .raw(handle)
          .toBytes();
    }
    return view.hasHiddenRowId()
        ? Bytes.wrap(TableKeys.rowKey(view.schema().tableId(), ((Number) rowId[0]).longValue()))
        : view.codec().keyOf(rowId);
  }

  // Reading.

  /**
   * Returns a handle for the index with the given case-insensitive name. The name is resolved on
   * each use.
   */
  public IndexHandle index(String name) {
    return new IndexHandle(this, name);
  }

  /** Returns the row with the given primary key, if it exists. */
  public CompletableFuture<Optional<Row>> get(TransactionalReader reader, Object... primaryKey) {
    return reading(
        reader,
        view -> {
          Bytes key = view.codec().keyOf(primaryKey);
          return reader
              .get(key)
              .thenApply(stored -> stored.map(value -> view.codec().decode(key, value).row()));
        });
  }

  /** See {@link SchemaCache#isLeased}. */
  public boolean isLeased(TableSchema schema) {
    return schemas.isLeased(schema);
  }

  /** See {@link SchemaCache#getLatest}. */
  public CompletableFuture<LatestValue> getLatest(
      TableSchema schema, Supplier<CompletableFuture<LatestValue>> reader) {
    return schemas.getLatest(schema, reader);
  }

  /**
   * Returns the rows with the given primary keys, in key order. Rows that do not exist are omitted.
   *
   * @param primaryKeys one list of column values per primary key
   */
  public CompletableFuture<List<StoredRow>> getAll(
      TransactionalReader reader, List<? extends List<?>> primaryKeys) {
    return reading(
        reader,
        view -> {
          RowCodec codec = view.codec();
          List<Bytes> keys = primaryKeys.stream().map(key -> codec.keyOf(key.toArray())).toList();
          return reader.batchGet(keys).thenApply(found -> view.stored(found));
        });
  }

  /**
   * Locks and reads a row, like {@link WritableTransaction#getForUpdate}. If the row does not
   * exist, the lock prevents other transactions from inserting it. A pessimistic transaction waits
   * for the current lock holder and reads the latest version. An optimistic transaction reads as of
   * its start timestamp, and its commit fails if another transaction has written the row since.
   */
  public CompletableFuture<Optional<Row>> getForUpdate(
      WritableTransaction transaction, Object... primaryKey) {
    return reading(
        transaction,
        view -> {
          Bytes key = view.codec().keyOf(primaryKey);
          return forUpdate(transaction, view, key)
              .thenApply(stored -> stored.map(value -> view.codec().decode(key, value).row()));
        });
  }

  /**
   * Locks and reads rows, like {@link #getForUpdate}.
   *
   * @return the rows in key order, without those that do not exist or were skipped
   */
  public CompletableFuture<List<StoredRow>> getAllForUpdate(
      WritableTransaction transaction, List<? extends List<?>> primaryKeys, LockWaitPolicy wait) {
    return reading(
        transaction,
        view -> {
          RowCodec codec = view.codec();
          List<Bytes> keys = primaryKeys.stream().map(key -> codec.keyOf(key.toArray())).toList();
          return forUpdate(transaction, view, keys, wait).thenApply(view::stored);
        });
  }

  /** Same as {@link #getAllForUpdate}, but takes row keys and returns the undecoded values. */
  public CompletableFuture<Map<Bytes, Bytes>> lockRows(
      WritableTransaction transaction, List<Bytes> rowKeys, LockWaitPolicy wait) {
    return reading(
        transaction,
        view -> {
          rowKeys.forEach(view::requireOwnKey);
          return forUpdate(transaction, view, rowKeys, wait);
        });
  }

  /**
   * Waits for the transactions that are writing children of locked rows, and makes later ones wait
   * for this transaction. It sends no request unless a foreign key refers to the table.
   *
   * @param rows a result of {@link #lockRows}
   */
  public CompletableFuture<Void> excludeChildren(
      WritableTransaction transaction, Map<Bytes, Bytes> rows) {
    return reading(
        transaction,
        view ->
            view.refersToItself() || !schemas.fence(transaction).children().isEmpty()
                ? new TableWriter(
                        tables,
                        view,
                        transaction,
                        WriteOptions.of(WriteOptions.ForeignKeys.CASCADING))
                    .excludeChildren(rows)
                : CompletableFuture.completedFuture(null));
  }

  /** Locks and reads the row that an update or upsert of {@code row} would replace. */
  public CompletableFuture<Optional<Row>> replacedBy(WritableTransaction transaction, Row row) {
    return reading(
        transaction,
        view ->
            view.hasHiddenRowId() || view.codec().needsGeneratedId(row)
                ? CompletableFuture.completedFuture(Optional.empty())
                : getForUpdate(transaction, view.codec().primaryKeyOf(row)));
  }

  /** Locks a key of this table and reads its value. */
  CompletableFuture<Optional<Bytes>> forUpdate(
      WritableTransaction transaction, TableView view, Bytes key) {
    return forUpdate(transaction, view, List.of(key), LockWaitPolicy.WAIT)
        .thenApply(found -> Optional.ofNullable(found.get(key)));
  }

  CompletableFuture<Map<Bytes, Bytes>> forUpdate(
      WritableTransaction transaction, TableView view, List<Bytes> keys, LockWaitPolicy wait) {
    // The read depends on this schema version, so the transaction may commit only while that
    // version is valid.
    return schemas
        .fence(transaction)
        .writing(view.schema(), () -> transaction.batchGetForUpdate(keys, wait));
  }

  /**
   * Returns the first rows that match a query, up to {@code limit} or the client's scan limit.
   * Fails with {@link ErrorCode#UNKNOWN_INDEX} if the query's index is not readable. A page of a
   * unique index can have two rows if the limit is 1: see {@link PairReader}.
   */
  public CompletableFuture<RowPage> scan(TransactionalReader reader, RowQuery query, int limit) {
    return reading(
        reader,
        view -> {
          Projection projection = Projection.of(view, query);
          return page(view, reader, query, limit)
              .thenApply(page -> projection.of(page.decode(view)));
        });
  }

  /**
   * Locks and returns the first {@code limit} rows that match a query and a filter. A pessimistic
   * transaction reads the latest committed rows. The gaps between rows are not locked. See {@link
   * LockingScan}.
   *
   * @param filter receives all columns, possibly several times for one row. It runs on the client's
   *     event loop and must not block
   */
  public CompletableFuture<RowPage> scanForUpdate(
      WritableTransaction transaction,
      RowQuery query,
      Predicate<Row> filter,
      int limit,
      LockWaitPolicy wait) {
    LockingScan scan = new LockingScan(this, transaction, query, filter, limit, wait);
    return reading(
        transaction,
        view -> {
          Projection projection = Projection.of(view, query);
          return scan.run().thenApply(projection::of);
        });
  }

  CompletableFuture<RangePage> page(
      TableView view, TransactionalReader reader, RowQuery query, int limit) {
    return query.index().isPresent()
        ? index(query.index().get()).page(view, reader, query, limit)
        : reader.scan(QueryRange.ofRows(view, query), limit).thenApply(RangePage::ofRows);
  }

  /** Limits the memory of a call that returns its whole result at once. */
  void requireResultFits(long bytes) {
    long bytesMax = transactions.limits().transactionBytesMax();
    if (bytes > bytesMax) {
      throw new InvalidRequestException(
          ErrorCode.RESPONSE_TOO_LARGE,
          "The result from table %s exceeds %d bytes (transactionBytesMax). Use a limit or fewer keys."
              .formatted(schema().tableName(), bytesMax));
    }
  }

  /** Returns the key range that contains all rows of the table. */
  public KeyRange range() {
    return TableKeys.tableRange(schema().tableId());
  }

  // Schema resolution.

  /** Returns the schema that the calls with this reader use. */
  public CompletableFuture<TableSchema> schemaAt(TransactionalReader reader) {
    return reading(reader, view -> CompletableFuture.completedFuture(view.schema()));
  }

  private <T> CompletableFuture<T> writing(
      WritableTransaction transaction, Function<TableWrites, CompletableFuture<T>> body) {
    return reading(
        transaction,
        view -> {
          TableWriter writer =
              new TableWriter(
                  tables, view, transaction, WriteOptions.of(WriteOptions.ForeignKeys.CASCADING));
          return writer.writing(() -> body.apply(new TableWrites(writer)));
        });
  }

  /**
   * Runs {@code body} with the schema that is valid at the reader's timestamp. If that schema is
   * cached, {@code body} runs immediately on the calling thread.
   */
  <T> CompletableFuture<T> reading(
      TransactionalReader reader, Function<TableView, CompletableFuture<T>> body) {
    CompletableFuture<TableSchema> schema = schemas.at(reader);
    return schema.isDone() && !schema.isCompletedExceptionally()
        ? body.apply(usable(schema.join()))
        : schema.thenCompose(loaded -> body.apply(usable(loaded)));
  }

  private TableView usable(TableSchema schema) {
    if (pinned) {
      requirePinnedTo(schema);
    }
    return viewOf(schema);
  }

  void requirePinnedTo(TableSchema found) {
    if (!latest.isOf(found)) {
      TableSchema own = latest.schema();
      throw new InvalidRequestException(
          ErrorCode.SCHEMA_CHANGED,
          "Table %s has changed: the operation uses schema version %d of table id %d, but found version %d of table id %d"
              .formatted(
                  own.tableName(),
                  own.schemaVersion(),
                  own.tableId(),
                  found.schemaVersion(),
                  found.tableId()));
    }
  }

  /** Returns the view of the newest schema that this client has seen, or of the pinned schema. */
  TableView newest() {
    return pinned ? latest : schemas.latest().map(this::viewOf).orElse(latest);
  }

  /** Returns the view of a schema. The latest view is cached because most calls use it. */
  private TableView viewOf(TableSchema schema) {
    TableView known = latest;
    if (known.isOf(schema)) {
      return known;
    }
    TableView view = new TableView(schema);
    if (schemas.latest().filter(schema::equals).isPresent()) {
      latest = view;
    }
    return view;
  }
}
