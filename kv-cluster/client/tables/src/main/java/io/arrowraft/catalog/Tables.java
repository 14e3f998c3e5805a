package io.arrowraft.catalog;

import io.arrowraft.catalog.change.RowEstimate;
import io.arrowraft.catalog.change.SchemaChanges;
import io.arrowraft.catalog.change.TableRecords;
import io.arrowraft.catalog.lease.SchemaLeases;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.name.Namespaces;
import io.arrowraft.catalog.name.TableNames;
import io.arrowraft.catalog.reclaim.DeleteRangeTasks;
import io.arrowraft.catalog.record.DelegatedCalls;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.catalog.stage.TableStages;
import io.arrowraft.catalog.user.UserAccounts;
import io.arrowraft.catalog.view.Views;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.kv.bulk.Imports;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.rows.OpenTables;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** The cluster's table catalog. Table names have the form {@code namespace.table}. Thread-safe. */
public final class Tables {
  private final Transactions transactions;
  private final Imports imports;
  private final OpenTables open;
  private final TableRecords records;
  private final DeleteRangeTasks reclaims;
  private final SchemaChanges changes;

  /**
   * Creates the table API.
   *
   * @param encoders executor for the CPU-intensive encoding of rows
   * @param estimate estimates row counts, for reporting the progress of schema changes
   */
  public Tables(
      Transactions transactions,
      SchemaLeases leases,
      Imports imports,
      Executor encoders,
      RowEstimate estimate) {
    this.transactions = transactions;
    this.imports = imports;
    this.reclaims = new DeleteRangeTasks(transactions);
    this.records = new TableRecords(transactions, leases, reclaims);
    this.changes = new SchemaChanges(transactions, leases, records, reclaims, estimate);
    this.open = new OpenTables(transactions, leases, imports, encoders, changes::ensureProgress);
  }

  private Tables(Tables shared, boolean checksForeignKeys) {
    this.transactions = shared.transactions;
    this.imports = shared.imports;
    this.reclaims = shared.reclaims;
    this.records = shared.records.checkingForeignKeys(checksForeignKeys);
    this.changes = shared.changes.writingWith(records);
    this.open = shared.open;
  }

  /**
   * Returns the catalog as a MySQL session with the given value of {@code foreign_key_checks}
   * changes it. Without checks, a parent need not exist, and existing rows are not validated.
   */
  public Tables checkingForeignKeys(boolean checks) {
    return new Tables(this, checks);
  }

  /**
   * Creates a table, and its namespace if necessary. If a table with the same name was dropped
   * recently, the call waits until other clients can no longer write to the old table; see {@code
   * SchemaLease}.
   *
   * @return the new table's schema; fails with {@link ErrorCode#TABLE_EXISTS} if the name is in use
   */
  public CompletableFuture<TableSchema> createTable(TableDefinition definition) {
    return createTable(definition, NameMatching.EXACT);
  }

  private CompletableFuture<TableSchema> createTable(
      TableDefinition definition, NameMatching matching) {
    definition.toSchema(1);
    return records.create(
        definition.name(),
        matching,
        false,
        transaction ->
            DelegatedCalls.takeTableId(transactions, definition.name())
                .thenApply(definition::toSchema));
  }

  /**
   * Same as {@link #createTable}, but does nothing if a table with that name exists, regardless of
   * its schema. Returns whether the table was created.
   */
  public CompletableFuture<Boolean> createTableIfAbsent(TableDefinition definition) {
    return createTableIfAbsent(definition, NameMatching.EXACT);
  }

  /** Same as {@link #createTableIfAbsent(TableDefinition)}, with a rule for conflicting names. */
  public CompletableFuture<Boolean> createTableIfAbsent(
      TableDefinition definition, NameMatching matching) {
    return createTable(definition, matching)
        .thenApply(schemaFactory -> true)
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof InvalidRequestException invalid
                        && invalid.code() == ErrorCode.TABLE_EXISTS
                    ? CompletableFuture.completedFuture(false)
                    : CompletableFuture.failedFuture(failure));
  }

  /**
   * Drops a table. Its space is reclaimed once the GC safe point has passed the drop, so earlier
   * snapshots can read its rows until then. {@link SchemaChanges#reclaims} lists the pending
   * ranges. Writers that have not yet seen the drop may still commit until their {@code
   * SchemaLease} expires, but their rows are never visible.
   */
  public CompletableFuture<Void> dropTable(String name) {
    return dropTables(List.of(TableNames.parse(name)));
  }

  /**
   * Drops tables atomically. Fails with {@link ErrorCode#ROW_IS_REFERENCED} if another table has a
   * foreign key to one of them.
   */
  public CompletableFuture<Void> dropTables(List<TableName> names) {
    return transactions.retrying(transaction -> drop(transaction, names));
  }

  private CompletableFuture<Void> drop(OptimisticTransaction transaction, List<TableName> names) {
    List<TableRecords.Change> drops = new ArrayList<>();
    return Async.forEach(
            names,
            name ->
                schema(transaction, name)
                    .thenAccept(table -> drops.add(TableRecords.Change.drop(table))))
        .thenCompose(read -> records.write(transaction, drops, NameMatching.EXACT));
  }

  /**
   * Waits until no client can still read or write a table that was dropped. Until then, a client
   * may use its cached schema for the rest of its lease.
   */
  public CompletableFuture<Void> awaitDropped(TableName name) {
    return records.awaitDropped(name);
  }

  /** Returns the API for altering, renaming, truncating and replacing tables. */
  public TableAlterations alter() {
    return new TableAlterations(transactions, changes);
  }

  /** Returns the API for staging tables and restores. */
  public TableStages stages() {
    return new TableStages(transactions, imports, open, records, changes, reclaims);
  }

  public Namespaces namespaces() {
    return new Namespaces(transactions);
  }

  /**
   * Returns the writer of table records, for callers that publish tables in their own transaction.
   */
  public TableRecords records() {
    return records;
  }

  /** Returns the next number of a table's counter, or a greater one if other clients use it. */
  public CompletableFuture<Long> nextNumber(TableSchema table) {
    return open.nextNumber(table);
  }

  /**
   * Returns the API for inspecting and cancelling schema changes, and for taking over those of
   * failed clients.
   */
  public SchemaChanges changes() {
    return changes;
  }

  /**
   * Opens a table with its current schema. Fails with {@link ErrorCode#UNKNOWN_TABLE} if it does
   * not exist.
   */
  public CompletableFuture<TableHandle> open(String name) {
    TableName parsed = TableNames.parse(name);
    reclaims.watch();
    return open.open(parsed);
  }

  /** See {@link OpenTables#open(TableName, SnapshotReader)}. */
  public CompletableFuture<TableHandle> open(TableName name, SnapshotReader snapshot) {
    reclaims.watch();
    return open.open(name, snapshot);
  }

  /** Returns a handle for a table whose schema the caller has already read. */
  public TableHandle handle(TableSchema schema) {
    return open.handle(schema);
  }

  /**
   * Opens a table for an operation that was planned with {@code schema}. The handle never uses
   * another schema version.
   *
   * @return fails with {@link ErrorCode#SCHEMA_CHANGED} if the table has been altered, replaced or
   *     dropped since
   */
  public CompletableFuture<TableHandle> openPinned(TableSchema schema) {
    reclaims.watch();
    return open.openPinned(schema);
  }

  /**
   * Returns a table's schema exactly as of a snapshot or transaction. In contrast, a {@link
   * TableHandle} may use a cached schema whose lease is still valid. Fails with {@link
   * ErrorCode#UNKNOWN_TABLE} if the table did not exist at that timestamp.
   */
  public CompletableFuture<TableSchema> schema(TransactionalReader reader, TableName name) {
    return SchemaRecords.get(reader, name);
  }

  /**
   * Returns a table's newest schema, usually with one request. Unlike {@link #open}, it acquires no
   * lease. Fails with {@link ErrorCode#UNKNOWN_TABLE} if the table does not exist.
   */
  public CompletableFuture<TableSchema> latestSchema(TableName name) {
    reclaims.watch();
    return transactions
        .getLatest(MetaKeys.table(name), "")
        .thenCompose(
            latest ->
                latest.isKnown()
                    ? CompletableFuture.completedFuture(
                        SchemaRecords.decode(
                            name, latest.value().orElseThrow(() -> SchemaRecords.unknown(name))))
                    : now().thenCompose(snapshot -> schema(snapshot, name)));
  }

  /** Lists all tables except temporary ones, sorted by name. */
  public CompletableFuture<List<TableName>> tables() {
    return now()
        .thenCompose(snapshot -> CatalogNames.scan(snapshot, MetaKeys.tables(), MetaKeys::tableOf))
        .thenApply(all -> all.stream().filter(name -> !name.isTemporary()).toList());
  }

  /**
   * Lists the tables of a namespace, sorted by name. Fails with {@link ErrorCode#UNKNOWN_NAMESPACE}
   * if the namespace does not exist.
   */
  public CompletableFuture<List<TableName>> tables(String namespace) {
    String checked = TableNames.namespace(namespace);
    return now()
        .thenCompose(
            snapshot ->
                Namespaces.require(snapshot, checked)
                    .thenCompose(found -> CatalogNames.tables(snapshot, checked)));
  }

  /** Reads the current schemas of the tables that satisfy a condition. */
  public CompletableFuture<List<TableSchema>> matching(Predicate<TableSchema> wanted) {
    return now().thenCompose(snapshot -> CatalogNames.schemas(snapshot, wanted));
  }

  /** Returns the API for views, which share the namespaces and names of tables. */
  public Views views() {
    return new Views(transactions);
  }

  /** Returns the users of the SQL servers, and their grants. */
  public UserAccounts users() {
    return new UserAccounts(transactions);
  }

  /** Drops a namespace and all its tables and views atomically. */
  public CompletableFuture<Void> dropNamespaceWithTables(String namespace) {
    return namespaces()
        .drop(
            namespace,
            (transaction, tables, views) -> {
              views.forEach(view -> transaction.delete(MetaKeys.view(view)));
              return drop(transaction, tables);
            });
  }

  private CompletableFuture<SnapshotReader> now() {
    return transactions.timestamp().thenApply(transactions::snapshotAt);
  }
}
