package io.arrowraft.rows;

import io.arrowraft.catalog.lease.SchemaCache;
import io.arrowraft.catalog.lease.SchemaLeases;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.kv.bulk.Imports;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Creates the handles of one client, which share its cached schemas and its row ids. Thread-safe.
 */
public final class OpenTables {
  private final Transactions transactions;
  private final SchemaLeases leases;
  private final Imports imports;
  private final Executor encoders;
  private final Consumer<TableName> foundClosed;
  private final Map<Long, RowIds> rowIds = new TreeMap<>();
  private final Map<TableName, SchemaCache> caches = new TreeMap<>();
  private final Map<TableName, TableView> views = new TreeMap<>();

  /**
   * Creates the registry.
   *
   * @param encoders executor for the CPU-intensive encoding of rows
   * @param foundClosed called when a writer finds a table closed to writes
   */
  public OpenTables(
      Transactions transactions,
      SchemaLeases leases,
      Imports imports,
      Executor encoders,
      Consumer<TableName> foundClosed) {
    this.transactions = transactions;
    this.leases = leases;
    this.imports = imports;
    this.encoders = encoders;
    this.foundClosed = foundClosed;
  }

  /** Opens a table with its current schema. */
  public CompletableFuture<TableHandle> open(TableName name) {
    return cacheOf(name).reload().thenApply(loaded -> handle(loaded.schema()));
  }

  /** Opens a table that existed at the timestamp of a snapshot, even if it no longer does. */
  public CompletableFuture<TableHandle> open(TableName name, SnapshotReader snapshot) {
    return cacheOf(name).at(snapshot).thenApply(this::handle);
  }

  /** Returns a handle for a table whose schema the caller has already read. */
  public TableHandle handle(TableSchema schema) {
    return new TableHandle(this, schema, false);
  }

  /** Opens a table with a handle that never uses another schema version. */
  public CompletableFuture<TableHandle> openPinned(TableSchema schema) {
    TableHandle table = new TableHandle(this, schema, true);
    return cacheOf(schema.tableName())
        .reload()
        .handle(
            (loaded, failure) -> {
              if (isUnknownTable(failure)) {
                throw new InvalidRequestException(
                    ErrorCode.SCHEMA_CHANGED,
                    "Table " + schema.tableName() + " was dropped or renamed",
                    Async.cause(failure));
              }
              if (failure != null) {
                throw new CompletionException(Async.cause(failure));
              }
              table.requirePinnedTo(loaded.schema());
              return table;
            });
  }

  private static boolean isUnknownTable(Throwable failure) {
    return Async.cause(failure) instanceof InvalidRequestException rejected
        && rejected.code() == ErrorCode.UNKNOWN_TABLE;
  }

  /**
   * Returns the schema that a transaction uses for a table, or empty if it had none at its start.
   */
  CompletableFuture<Optional<TableView>> find(WritableTransaction transaction, TableName name) {
    return cacheOf(name)
        .at(transaction)
        .thenApply(schema -> Optional.of(viewOf(schema)))
        .exceptionallyCompose(
            failure ->
                isUnknownTable(failure)
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : CompletableFuture.failedFuture(failure));
  }

  private synchronized TableView viewOf(TableSchema schema) {
    return views.compute(
        schema.tableName(),
        (name, known) -> known != null && known.isOf(schema) ? known : new TableView(schema));
  }

  public synchronized RowIds rowIdsOf(long tableId) {
    return rowIds.computeIfAbsent(tableId, id -> new RowIds(transactions, id));
  }

  /** Fails for a replica, because the source may later use the ids that a client has reserved. */
  RowIds rowIdsOf(TableSchema table) {
    SchemaRecords.requireWritable(table);
    return rowIdsOf(table.tableId()).forVersion(table);
  }

  /** See {@link RowIds#peek}. */
  public CompletableFuture<Long> nextNumber(TableSchema table) {
    return rowIdsOf(table.tableId()).forVersion(table).peek();
  }

  synchronized SchemaCache cacheOf(TableName name) {
    return caches.computeIfAbsent(
        name,
        absent -> new SchemaCache(transactions, leases, name, () -> foundClosed.accept(name)));
  }

  Transactions transactions() {
    return transactions;
  }

  Imports imports() {
    return imports;
  }

  Executor encoders() {
    return encoders;
  }
}
