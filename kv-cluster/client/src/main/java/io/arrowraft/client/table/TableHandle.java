package io.arrowraft.client.table;

import io.arrowraft.client.bulk.ImportOptions;
import io.arrowraft.client.bulk.Imports;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.table.schema.SchemaCache;
import io.arrowraft.client.txn.Transaction;
import io.arrowraft.client.txn.TransactionalReader;
import io.arrowraft.client.txn.Transactions;
import io.arrowraft.client.txn.WritableTransaction;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableSchema;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/**
 * A table. Its definition may change while it is in use: each call goes by the definition that held
 * when its transaction or snapshot began, and a transaction whose definition is overtaken before it
 * commits is aborted with {@link ErrorCode#SCHEMA_CHANGED}.
 *
 * <p>A handle from {@link Tables#openPinned} uses one schema version only, and every call fails
 * with {@link ErrorCode#SCHEMA_CHANGED} if its transaction or snapshot has another one.
 *
 * <p>Rows that do not fit the definition are refused with {@link InvalidRequestException}, by the
 * call itself or by its future, before anything is buffered. A call's future must have ended before
 * the transaction commits.
 */
public final class TableHandle {
  private final SchemaCache definitions;
  private final Transactions transactions;
  private final Imports imports;
  private final LongFunction<RowIds> rowIds;
  private final Executor encoders;
  private final boolean pinned;
  private volatile TableView latest;

  /** The column order in which the caller of {@link #row} is known to list its values. */
  private volatile RowShape positional;

  TableHandle(
      TableSchema schema,
      boolean pinned,
      SchemaCache definitions,
      Transactions transactions,
      Imports imports,
      LongFunction<RowIds> rowIds,
      Executor encoders) {
    this.latest = new TableView(schema);
    this.positional = latest.shape();
    this.pinned = pinned;
    this.definitions = definitions;
    this.transactions = transactions;
    this.imports = imports;
    this.rowIds = rowIds;
    this.encoders = encoders;
  }

  /** The newest schema that this client has seen, or the schema that the handle is pinned to. */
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
    Row row = view.row(values.clone());
    RowShape known = positional;
    if (view.shape() != known) {
      if (!view.shape().isUnambiguousAfter(known)) {
        throw new InvalidRequestException(
            ErrorCode.SCHEMA_CHANGED,
            "the columns of table %s changed from %s to %s, so values cannot be matched by position; open the table again, or build the row by column name"
                .formatted(view.schema().tableName(), known.columns(), view.shape().columns()));
      }
      positional = view.shape();
    }
    return row;
  }

  /** Writes that each are a transaction. */
  public AutoCommit autoCommit() {
    return new AutoCommit(this, transactions);
  }

  // Writing.

  /**
   * Adds a row. Fails with {@link ErrorCode#KEY_EXISTS}, naming the table, the index and the key,
   * if there is one with its primary key or with its key in a unique index: an optimistic
   * transaction when it commits, a pessimistic one at once.
   */
  public CompletableFuture<Void> insert(WritableTransaction transaction, Row row) {
    return insertAll(transaction, List.of(row));
  }

  /** As {@link #insert}, of many rows. */
  public CompletableFuture<Void> insertAll(WritableTransaction transaction, List<Row> rows) {
    return insertReturning(transaction, rows).thenApply(added -> null);
  }

  /** As {@link #insertAll}; returns the rows with the keys and defaults that they were given. */
  public CompletableFuture<List<Row>> insertReturning(
      WritableTransaction transaction, List<Row> rows) {
    return writing(transaction, writes -> writes.insertAll(rows));
  }

  /** Adds a row unless its primary key or a unique index's key is taken; whether it was added. */
  public CompletableFuture<Boolean> insertIgnore(WritableTransaction transaction, Row row) {
    return writing(transaction, writes -> writes.insertIgnore(row));
  }

  /** Stores a row in place of whatever has its primary key. */
  public CompletableFuture<Void> upsert(WritableTransaction transaction, Row row) {
    return writing(transaction, writes -> writes.upsert(row));
  }

  /**
   * Changes some columns of a row.
   *
   * @param changes the primary key's columns and those to change
   * @return whether there is such a row
   */
  public CompletableFuture<Boolean> update(WritableTransaction transaction, Row changes) {
    return writing(transaction, writes -> writes.update(changes));
  }

  /** As {@link #update}, by where the row is stored. */
  public CompletableFuture<Boolean> updateAt(
      WritableTransaction transaction, Bytes rowKey, Row changes) {
    return writing(transaction, writes -> writes.updateAt(rowKey, changes));
  }

  /** Removes the row with a primary key; whether there was one. */
  public CompletableFuture<Boolean> delete(WritableTransaction transaction, Object... primaryKey) {
    return with(
        transaction,
        view ->
            writing(transaction, view, writes -> writes.deleteAt(view.codec().keyOf(primaryKey))));
  }

  /** As {@link #delete}, by where the row is stored. */
  public CompletableFuture<Boolean> deleteAt(WritableTransaction transaction, Bytes rowKey) {
    return writing(transaction, writes -> writes.deleteAt(rowKey));
  }

  /**
   * Makes edits of one statement, whose others may be in other parts of a distributed transaction.
   * They have no order among each other, but that the last one counts of rows that replace each
   * other. Each row is named once, except that a new one may have the key of one that is deleted,
   * or its key in a unique index; the commit finds out whether that has become free.
   */
  public CompletableFuture<Void> edit(Transaction transaction, List<RowEdit> edits) {
    return with(
        transaction,
        view ->
            definitions
                .fence(transaction)
                .writing(
                    view.schema(),
                    () ->
                        new RowEdits(view, transaction, rowIds.apply(view.schema().tableId()))
                            .apply(edits)));
  }

  /**
   * Where a row is stored.
   *
   * @param rowId the values of its primary key; of a table without one, the row's hidden id
   */
  public Bytes rowKey(Object... rowId) {
    TableView view = newest();
    return view.hasHiddenRowId()
        ? Bytes.wrap(TableKeys.rowKey(view.schema().tableId(), ((Number) rowId[0]).longValue()))
        : view.codec().keyOf(rowId);
  }

  /**
   * Adds many rows, in many transactions.
   *
   * @param rows asked by one thread at a time, on a thread of the client
   * @param progress told how many rows are committed so far
   * @return how many rows were added; on failure those of the transactions before stay
   */
  public CompletableFuture<Long> load(
      Iterator<Row> rows, LoadOptions options, LongConsumer progress) {
    return new BulkLoad(this, transactions, encoders, options, rows, progress).run();
  }

  /**
   * Fills an empty table past transactions, its indexes as well; several times as fast as {@link
   * #load}. Until it has ended nobody else may write to the table or change its definition, and
   * readers may see any part of the rows: the page of {@code io.arrowraft.client.bulk} has the
   * whole contract.
   *
   * @param rows asked by one thread at a time, on a thread of the client; of a table without
   *     primary key in the order in which they are to be stored. Rows of a table that has indexes
   *     are sorted first with their entries, whatever the options say
   * @param progress told how many rows are in so far
   * @return how many rows were brought in; cancelling it ends the import, and leaves what is in.
   *     Fails with {@link ErrorCode#KEY_EXISTS} if the table has rows and the import is not
   *     resumed, or two rows have one key, in the table or in a unique index; with {@link
   *     ErrorCode#SCHEMA_CHANGED} if the definition has changed
   */
  public CompletableFuture<Long> importRows(
      Iterator<Row> rows, ImportOptions options, LongConsumer progress) {
    TableView view = newest();
    KeyRange range = KeyRange.prefix(TableKeys.tablePrefix(view.schema().tableId()));
    if (options.resumed() && view.hasHiddenRowId()) {
      return CompletableFuture.failedFuture(
          new InvalidRequestException(
              ErrorCode.INVALID_ARGUMENT,
              "an import into table "
                  + view.schema().tableName()
                  + " cannot be resumed, since its rows have no key by which they would be found"
                  + " again; empty the table and import from the start"));
    }
    boolean ordered = options.inKeyOrder() || view.hasHiddenRowId();
    return imports.versions(
        Bytes.wrap(range.start().toByteArray()),
        Bytes.wrap(range.end().toByteArray()),
        new RowSource(view, rowIds(), this::currentSchema, rows),
        options.withKeyOrder(ordered && !view.hasEntries()),
        progress);
  }

  private CompletableFuture<TableSchema> currentSchema() {
    return transactions
        .timestamp()
        .thenCompose(now -> definitions.at(transactions.snapshotAt(now)));
  }

  // Reading.

  /** An index by name, whose case does not matter; looked for when it is used. */
  public IndexHandle index(String name) {
    return new IndexHandle(this, name);
  }

  /** The row with a primary key. */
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

  /**
   * The rows with the given primary keys that exist, in key order.
   *
   * @param primaryKeys the values of each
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
   * Locks a row and reads it, or finds that there is none and keeps others from adding it: as
   * {@link io.arrowraft.client.txn.PessimisticTransaction#getForUpdate}. A pessimistic transaction
   * waits for who holds it and reads what is newest; an optimistic one reads as of its start, and
   * its commit fails if somebody else has written the row since.
   */
  public CompletableFuture<Optional<Row>> getForUpdate(
      WritableTransaction transaction, Object... primaryKey) {
    return with(
        transaction,
        view -> {
          Bytes key = view.codec().keyOf(primaryKey);
          return forUpdate(transaction, view, key)
              .thenApply(stored -> stored.map(value -> view.codec().decode(key, value).row()));
        });
  }

  /** Locks a key of this table and reads its value. */
  CompletableFuture<Optional<Bytes>> forUpdate(
      WritableTransaction transaction, TableView view, Bytes key) {
    // What is decided by a definition is committed by it.
    return definitions
        .fence(transaction)
        .writing(
            view.schema(),
            () ->
                RowStore.of(transaction)
                    .forUpdate(List.of(key))
                    .thenApply(found -> Optional.ofNullable(found.get(key))));
  }

  /** The first rows of the table in key order. */
  public CompletableFuture<RowPage> scan(TransactionalReader reader, int limit) {
    return reading(reader, view -> view.scan(reader, view.start(), limit, Projection.ALL));
  }

  /** The rows from {@code from} on, a row key or the continuation of an earlier page. */
  public CompletableFuture<RowPage> scan(TransactionalReader reader, Bytes from, int limit) {
    return reading(reader, view -> view.scan(reader, from, limit, Projection.ALL));
  }

  /** The last rows of the table, from the last one down. */
  public CompletableFuture<RowPage> scanDown(TransactionalReader reader, int limit) {
    return reading(reader, view -> view.scanDown(reader, view.range(), limit));
  }

  /** The rows below {@code beyond}, a row key or the continuation of an earlier page, downwards. */
  public CompletableFuture<RowPage> scanDown(TransactionalReader reader, Bytes beyond, int limit) {
    return reading(
        reader,
        view ->
            view.scanDown(reader, view.range().downwards().continuedAt(view.own(beyond)), limit));
  }

  /**
   * Some columns of the first rows of the table.
   *
   * @param columns names, in the order in which the rows shall have them
   */
  public CompletableFuture<RowPage> scan(
      TransactionalReader reader, List<String> columns, int limit) {
    return reading(
        reader, view -> view.scan(reader, view.start(), limit, Projection.of(view, columns)));
  }

  /** Some columns of the rows from {@code from} on. */
  public CompletableFuture<RowPage> scan(
      TransactionalReader reader, List<String> columns, Bytes from, int limit) {
    return reading(reader, view -> view.scan(reader, from, limit, Projection.of(view, columns)));
  }

  /**
   * The rows whose primary keys lie between {@code first} and {@code beyond}, which is excluded.
   */
  public CompletableFuture<RowPage> scanBetween(
      TransactionalReader reader, List<?> first, List<?> beyond, int limit) {
    return reading(
        reader,
        view -> {
          RowCodec codec = view.codec();
          return reader
              .scan(codec.keyOf(first.toArray()), codec.keyOf(beyond.toArray()), limit)
              .thenApply(page -> view.page(page, Projection.ALL));
        });
  }

  /** The keys of all rows of the table. */
  public KeyRange range() {
    return TableKeys.tableRange(schema().tableId());
  }

  // The definition that a call goes by.

  /** Runs {@code body} with the definition that holds for a reader, at once if it is at hand. */
  <T> CompletableFuture<T> reading(
      TransactionalReader reader, Function<TableView, CompletableFuture<T>> body) {
    return with(reader, body);
  }

  private <T> CompletableFuture<T> writing(
      WritableTransaction transaction, Function<TableWrites, CompletableFuture<T>> body) {
    return with(transaction, view -> writing(transaction, view, body));
  }

  private <T> CompletableFuture<T> writing(
      WritableTransaction transaction,
      TableView view,
      Function<TableWrites, CompletableFuture<T>> body) {
    return definitions
        .fence(transaction)
        .writing(
            view.schema(),
            () ->
                body.apply(
                    new TableWrites(view, transaction, rowIds.apply(view.schema().tableId()))));
  }

  private <T> CompletableFuture<T> with(
      TransactionalReader reader, Function<TableView, CompletableFuture<T>> body) {
    CompletableFuture<TableSchema> schema = definitions.at(reader);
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
          "table %s was changed: the operation uses version %d of table id %d, but found version %d of table id %d"
              .formatted(
                  own.tableName(),
                  own.schemaVersion(),
                  own.tableId(),
                  found.schemaVersion(),
                  found.tableId()));
    }
  }

  /** As this client has last heard. */
  TableView newest() {
    return pinned ? latest : definitions.latest().map(this::viewOf).orElse(latest);
  }

  /** The view of a definition; the last one is kept, since most calls go by it. */
  private TableView viewOf(TableSchema schema) {
    TableView known = latest;
    if (known.isOf(schema)) {
      return known;
    }
    TableView view = new TableView(schema);
    if (definitions.latest().filter(schema::equals).isPresent()) {
      latest = view;
    }
    return view;
  }

  // What a bulk load needs.

  /**
   * Binds a transaction of rows that were encoded by one version of the definition to that version.
   *
   * @return fails with {@link ErrorCode#SCHEMA_CHANGED} if another one is in force
   */
  CompletableFuture<Void> bind(WritableTransaction transaction, TableSchema encodedBy) {
    return with(
        transaction,
        view -> {
          if (!view.isOf(encodedBy)) {
            throw new InvalidRequestException(
                ErrorCode.SCHEMA_CHANGED,
                "table "
                    + encodedBy.tableName()
                    + " has changed since the load began; what it has committed stays");
          }
          return definitions
              .fence(transaction)
              .writing(view.schema(), () -> CompletableFuture.completedFuture(null));
        });
  }

  boolean hasHiddenRowId() {
    return newest().hasHiddenRowId();
  }

  RowIds rowIds() {
    return rowIds.apply(schema().tableId());
  }
}
