package io.arrowraft.client.internal.table;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.internal.bulk.Imports;
import io.arrowraft.client.internal.bulk.StagedRange;
import io.arrowraft.client.internal.table.change.DeleteRangeTasks;
import io.arrowraft.client.internal.table.change.DroppedNames;
import io.arrowraft.client.internal.table.change.RowEstimate;
import io.arrowraft.client.internal.table.change.SchemaChange;
import io.arrowraft.client.internal.table.change.SchemaChanges;
import io.arrowraft.client.internal.table.change.SchemaJob;
import io.arrowraft.client.internal.table.schema.CatalogNames;
import io.arrowraft.client.internal.table.schema.DelegatedCalls;
import io.arrowraft.client.internal.table.schema.MetaKeys;
import io.arrowraft.client.internal.table.schema.NameMatching;
import io.arrowraft.client.internal.table.schema.SchemaCache;
import io.arrowraft.client.internal.table.schema.SchemaLeases;
import io.arrowraft.client.internal.table.schema.SchemaRecords;
import io.arrowraft.client.internal.txn.OptimisticTransaction;
import io.arrowraft.client.internal.txn.ServiceSafePoint;
import io.arrowraft.client.internal.txn.SnapshotReader;
import io.arrowraft.client.internal.txn.TransactionalReader;
import io.arrowraft.client.internal.txn.Transactions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnarPolicy;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaException;
import io.arrowraft.table.SchemaStep;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** The cluster's table catalog. Table names have the form {@code namespace.table}. Thread-safe. */
public final class Tables {
  private final Transactions transactions;
  private final Imports imports;
  private final Executor encoders;
  private final Map<Long, RowIds> rowIds = new TreeMap<>();
  private final Map<TableName, SchemaCache> schemaCaches = new TreeMap<>();

  private final SchemaLeases leases;
  private final DroppedNames dropped;
  private final DeleteRangeTasks reclaims;
  private final SchemaChanges changes;
  private final Namespaces namespaces;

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
    this.encoders = encoders;
    this.leases = leases;
    this.dropped = new DroppedNames(transactions, leases);
    this.reclaims = new DeleteRangeTasks(transactions);
    this.changes = new SchemaChanges(transactions, leases, reclaims, estimate);
    this.namespaces = new Namespaces(transactions);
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
    return create(
        definition.name(),
        matching,
        transaction ->
            DelegatedCalls.takeTableId(transactions, transaction, definition.name())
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
   * Creates a table under an unused name. {@code schemaFactory} builds its schema in the
   * transaction that registers the name.
   */
  CompletableFuture<TableSchema> create(
      TableName name,
      NameMatching matching,
      Function<OptimisticTransaction, CompletableFuture<TableSchema>> schemaFactory) {
    return mapDuplicateName(
        name,
        transactions.retrying(transaction -> create(transaction, name, matching, schemaFactory)));
  }

  private CompletableFuture<TableSchema> create(
      OptimisticTransaction transaction,
      TableName name,
      NameMatching matching,
      Function<OptimisticTransaction, CompletableFuture<TableSchema>> schemaFactory) {
    Bytes key = MetaKeys.table(name);
    return CatalogNames.requireFree(transaction, name, matching, Optional.empty())
        .thenCompose(free -> dropped.awaitReusable(transaction, name))
        .thenCompose(passed -> Namespaces.ensure(transaction, name.namespace(), matching))
        .thenCompose(ensured -> schemaFactory.apply(transaction))
        .thenApply(
            schema -> {
              transaction.insert(key, SchemaRecords.encode(schema));
              return schema;
            });
  }

  /**
   * Maps a duplicate key error to {@code TABLE_EXISTS}: another client created the table
   * concurrently.
   */
  private static CompletableFuture<TableSchema> mapDuplicateName(
      TableName name, CompletableFuture<TableSchema> created) {
    return created
        .handle(
            (schema, failure) -> {
              if (failure == null) {
                return CompletableFuture.completedFuture(schema);
              }
              Throwable cause = Async.cause(failure);
              return CompletableFuture.<TableSchema>failedFuture(
                  cause instanceof InvalidRequestException invalid
                          && invalid.code() == ErrorCode.KEY_EXISTS
                      ? tableExists(name)
                      : cause);
            })
        .thenCompose(Function.identity());
  }

  /**
   * Drops a table. Its space is reclaimed once the GC safe point has passed the drop, so earlier
   * snapshots can read its rows until then. {@link SchemaChanges#reclaims} lists the pending
   * ranges. Writers that have not yet seen the drop may still commit until their {@code
   * SchemaLease} expires, but their rows are never visible.
   */
  public CompletableFuture<Void> dropTable(String name) {
    TableName parsed = TableNames.parse(name);
    return transactions
        .retrying(transaction -> dropTable(transaction, parsed))
        .thenAccept(id -> reclaims.onTaskAdded());
  }

  /**
   * Waits until no client can still read or write a table that was dropped. Until then, a client
   * may use its cached schema for the rest of its lease.
   */
  public CompletableFuture<Void> awaitDropped(TableName name) {
    return transactions.retrying(transaction -> dropped.awaitReusable(transaction, name));
  }

  private CompletableFuture<Long> dropTable(OptimisticTransaction transaction, TableName name) {
    return schema(transaction, name)
        .thenCompose(
            schema -> {
              transaction.delete(MetaKeys.table(name));
              DroppedNames.recordDrop(transaction, schema);
              return reclaims.add(
                  transaction, KeyRange.prefix(TableKeys.tablePrefix(schema.tableId())));
            });
  }

  // Online schema changes (decision record 0017). Each method returns as soon as its job is
  // recorded.

  /** Adds an index. The index is readable once the job's {@code done} future completes. */
  public CompletableFuture<SchemaJob> addIndex(
      String table, TableDefinition.IndexDefinition index) {
    return changes.submit(
        TableNames.parse(table),
        new SchemaChange.AddIndex(index.name(), index.unique(), index.columns()));
  }

  public CompletableFuture<SchemaJob> dropIndex(String table, String index) {
    return changes.submit(TableNames.parse(table), new SchemaChange.DropIndex(index));
  }

  /** Adds a column. Existing rows return its default value, or NULL if it has none. */
  public CompletableFuture<SchemaJob> addColumn(
      String table, TableDefinition.ColumnDefinition column) {
    return addColumns(table, List.of(column));
  }

  /** Adds multiple columns atomically. */
  public CompletableFuture<SchemaJob> addColumns(
      String table, List<TableDefinition.ColumnDefinition> columns) {
    TableName parsed = TableNames.parse(table);
    List<Column> added = new ArrayList<>();
    try {
      columns.forEach(column -> added.add(column.toColumn(1)));
    } catch (SchemaException | ValueException invalid) {
      throw new InvalidRequestException(ErrorCode.INVALID_SCHEMA, invalid.getMessage(), invalid);
    }
    return changes.submit(parsed, new SchemaChange.AddColumns(added));
  }

  /**
   * Drops a column that is not part of any key. Its value is removed from each row when that row is
   * next written.
   */
  public CompletableFuture<SchemaJob> dropColumn(String table, String column) {
    return dropColumns(table, List.of(column));
  }

  /** Drops multiple columns atomically. */
  public CompletableFuture<SchemaJob> dropColumns(String table, List<String> columns) {
    return changes.submit(TableNames.parse(table), new SchemaChange.DropColumns(columns));
  }

  /** Adds a constraint. The job fails if an existing row violates an enforced CHECK constraint. */
  public CompletableFuture<SchemaJob> addConstraint(String table, TableConstraint constraint) {
    return changes.submit(TableNames.parse(table), new SchemaChange.AddConstraint(constraint));
  }

  /** Makes a column NOT NULL. The job fails if an existing row has NULL in the column. */
  public CompletableFuture<SchemaJob> setNotNull(String table, String column) {
    return changes.submit(TableNames.parse(table), new SchemaChange.SetNotNull(column));
  }

  public CompletableFuture<SchemaJob> renameColumn(String table, String from, String to) {
    return edit(table, List.of(new SchemaEdit.RenameColumn(from, to)));
  }

  /** Atomically changes names, defaults, comments, properties and types. */
  public CompletableFuture<SchemaJob> edit(String table, List<SchemaEdit> edits) {
    return changes.submit(TableNames.parse(table), new SchemaChange.Edit(edits));
  }

  /**
   * Renames a table without moving its rows.
   *
   * @return the job; fails with {@link ErrorCode#TABLE_EXISTS} if the new name is in use, or with
   *     {@link ErrorCode#UNKNOWN_NAMESPACE} if its namespace does not exist
   */
  public CompletableFuture<SchemaJob> renameTable(String from, String to) {
    return renameTable(from, to, NameMatching.EXACT);
  }

  /** Same as {@link #renameTable(String, String)}, with a rule for conflicting names. */
  public CompletableFuture<SchemaJob> renameTable(String from, String to, NameMatching matching) {
    TableName renamed = TableNames.parse(from);
    TableName name = TableNames.parse(to);
    return now()
        .thenCompose(
            snapshot ->
                Namespaces.require(snapshot, name.namespace())
                    .thenCompose(
                        found ->
                            CatalogNames.requireFree(
                                snapshot, name, matching, Optional.of(renamed))))
        .thenCompose(free -> changes.submit(renamed, new SchemaChange.RenameTable(name, matching)));
  }

  /**
   * Removes all rows atomically. The table rejects writes during the change, which takes one or two
   * schema leases.
   */
  public CompletableFuture<SchemaJob> truncate(String table) {
    return changes.submit(TableNames.parse(table), new SchemaChange.Truncate());
  }

  /**
   * Atomically replaces the table of the same name with an empty table that has the given
   * definition. Readers always see either the old table or the new one. As with {@link #truncate},
   * writes are rejected for one or two schema leases.
   */
  public CompletableFuture<SchemaJob> replaceTable(TableDefinition definition) {
    return changes.submit(definition.name(), new SchemaChange.Replace(definition.toSchema(1)));
  }

  /** Creates a staging table that is published under its name after it has been loaded. */
  public CompletableFuture<TableStage> stage(TableDefinition definition) {
    definition.toSchema(1);
    return stage(definition.name(), definition::toSchema, OptionalLong.empty());
  }

  /**
   * Creates a staging table for replacing the rows of an existing table. It has the same schema and
   * continues the table's row id sequence.
   */
  public CompletableFuture<TableStage> stageLike(TableSchema table) {
    return stage(
        table.tableName(), id -> SchemaStep.truncated(table, id), OptionalLong.of(table.tableId()));
  }

  /**
   * Prepares to return a table to its state at a past timestamp. The caller must close the result.
   *
   * @param name the name that the table had at that timestamp
   * @param newName an unused name for the restored table; empty to replace the table that has
   *     {@code name} now, if there is one
   * @return fails with {@link ErrorCode#TIMESTAMP_TOO_OLD} outside the garbage collection window
   */
  public CompletableFuture<TableRestore> restore(
      TableName name, Timestamp at, Optional<TableName> newName, NameMatching matching) {
    return TableRestore.prepare(this, transactions, imports, name, at, newName, matching);
  }

  CompletableFuture<TableStage> stage(
      TableName name, LongFunction<TableSchema> schema, OptionalLong counter) {
    reclaims.watch();
    return imports
        .hold()
        .thenCompose(
            hold ->
                transactions
                    .retrying(
                        transaction -> DelegatedCalls.takeTableId(transactions, transaction, name))
                    .thenCompose(id -> stage(schema.apply(id), counter.orElse(id), hold))
                    .whenComplete(
                        (stage, failure) -> {
                          if (failure != null) {
                            hold.close();
                          }
                        }));
  }

  private CompletableFuture<TableStage> stage(
      TableSchema schema, long counter, ServiceSafePoint hold) {
    KeyRange keys = KeyRange.prefix(TableKeys.tablePrefix(schema.tableId()));
    return transactions
        .retrying(transaction -> reclaims.add(transaction, keys))
        .thenCompose(
            reclaim ->
                new TableStage(this, transactions, schema, counter, reclaim, hold).open(imports));
  }

  /**
   * Creates a writer for a staging table.
   *
   * @param state the result of {@link TableStage#state}
   * @param bufferBytes size of the row buffer; the same amount of memory may additionally be in
   *     flight
   */
  public StageWriter stageWriter(byte[] state, long bufferBytes) {
    return TableStage.writer(this, state, Math.max(1, bufferBytes));
  }

  StagedRange stagedRange(TableSchema schema) {
    return imports.staged(Bytes.wrap(TableKeys.importLogPrefix(schema.tableId())));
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
    return schemaCacheOf(parsed).reload().thenApply(loaded -> handle(loaded.schema()));
  }

  /** Returns a handle for a table whose schema the caller has already read. */
  public TableHandle handle(TableSchema schema) {
    return handle(schema, false);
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
    TableHandle table = handle(schema, true);
    return schemaCacheOf(schema.tableName())
        .reload()
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(asChange(schema.tableName(), failure)))
        .thenApply(
            loaded -> {
              table.requirePinnedTo(loaded.schema());
              return table;
            });
  }

  /**
   * Converts {@code UNKNOWN_TABLE} to {@code SCHEMA_CHANGED}: the table existed when the operation
   * was planned, so it was dropped or renamed since.
   */
  private static Throwable asChange(TableName table, Throwable failure) {
    return Async.cause(failure) instanceof InvalidRequestException rejected
            && rejected.code() == ErrorCode.UNKNOWN_TABLE
        ? new InvalidRequestException(
            ErrorCode.SCHEMA_CHANGED, "Table " + table + " was dropped or renamed", rejected)
        : failure;
  }

  private TableHandle handle(TableSchema schema, boolean pinned) {
    return new TableHandle(
        schema,
        pinned,
        schemaCacheOf(schema.tableName()),
        transactions,
        imports,
        this::rowIdsOf,
        encoders);
  }

  /**
   * Returns a table's schema exactly as of a snapshot or transaction. In contrast, a {@link
   * TableHandle} may use a cached schema whose lease is still valid. Fails with {@link
   * ErrorCode#UNKNOWN_TABLE} if the table did not exist at that timestamp.
   */
  public CompletableFuture<TableSchema> schema(TransactionalReader reader, TableName name) {
    return SchemaRecords.get(reader, name);
  }

  /** Lists all tables, sorted by name. */
  public CompletableFuture<List<TableName>> tables() {
    return now()
        .thenCompose(snapshot -> CatalogNames.scan(snapshot, MetaKeys.tables(), MetaKeys::tableOf));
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

  /** Reads the schemas of the tables that have one of the ids or set {@code columnar}. */
  public CompletableFuture<List<TableSchema>> withColumnarPolicyOrId(Set<Long> ids) {
    Predicate<TableSchema> wanted =
        table ->
            ids.contains(table.tableId())
                || table.properties().containsKey(ColumnarPolicy.PROPERTY);
    return now().thenCompose(snapshot -> CatalogNames.schemas(snapshot, wanted));
  }

  /** Reads the schemas of the staging tables that have one of the ids and still accept rows. */
  public CompletableFuture<List<TableSchema>> staged(Set<Long> ids) {
    return ids.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : now().thenCompose(snapshot -> TableStage.schemas(snapshot, ids));
  }

  /** Returns the API for views, which share the namespaces and names of tables. */
  public Views views() {
    return new Views(transactions);
  }

  /** Returns the users of the SQL servers, and their grants. */
  public UserAccounts users() {
    return new UserAccounts(transactions);
  }

  /** Lists all namespaces, sorted by name. */
  public CompletableFuture<List<String>> namespaces() {
    return namespaces.all();
  }

  /**
   * Returns the properties of a namespace. Fails with {@link ErrorCode#UNKNOWN_NAMESPACE} if it
   * does not exist.
   */
  public CompletableFuture<Map<String, String>> namespace(String namespace) {
    return namespaces.properties(TableNames.namespace(namespace));
  }

  /** Creates a namespace. Returns false if it already exists. */
  public CompletableFuture<Boolean> createNamespace(String namespace) {
    return createNamespace(namespace, Map.of());
  }

  /** Same as {@link #createNamespace(String)}, with initial properties. */
  public CompletableFuture<Boolean> createNamespace(
      String namespace, Map<String, String> properties) {
    return createNamespace(namespace, properties, NameMatching.EXACT);
  }

  /** Same as {@link #createNamespace(String, Map)}, with a rule for conflicting names. */
  public CompletableFuture<Boolean> createNamespace(
      String namespace, Map<String, String> properties, NameMatching matching) {
    return namespaces.create(TableNames.namespace(namespace), properties, matching);
  }

  /**
   * Updates the properties of a namespace.
   *
   * @param properties new values by property name; an empty value removes the property
   */
  public CompletableFuture<Void> alterNamespace(
      String namespace, Map<String, Optional<String>> properties) {
    return namespaces.alter(TableNames.namespace(namespace), properties);
  }

  /** Drops a namespace, which must not contain any tables or views. */
  public CompletableFuture<Void> dropNamespace(String namespace) {
    return namespaces.drop(
        TableNames.namespace(namespace),
        (transaction, tables, views) -> {
          if (tables.isEmpty() && views.isEmpty()) {
            return CompletableFuture.completedFuture(null);
          }
          throw new InvalidRequestException(
              ErrorCode.NAMESPACE_NOT_EMPTY, "Namespace " + namespace + " is not empty");
        });
  }

  /** Drops a namespace and all its tables and views atomically. */
  public CompletableFuture<Void> dropNamespaceWithTables(String namespace) {
    return namespaces
        .drop(
            TableNames.namespace(namespace),
            (transaction, tables, views) -> {
              views.forEach(view -> transaction.delete(MetaKeys.view(view)));
              CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
              for (TableName table : tables) {
                done =
                    done.thenCompose(before -> dropTable(transaction, table)).thenAccept(id -> {});
              }
              return done;
            })
        .thenAccept(gone -> reclaims.onTaskAdded());
  }

  /** Returns the names of recently dropped tables, for callers that create tables themselves. */
  public DroppedNames droppedNames() {
    return dropped;
  }

  private CompletableFuture<SnapshotReader> now() {
    return transactions.timestamp().thenApply(transactions::snapshotAt);
  }

  synchronized RowIds rowIdsOf(long tableId) {
    return rowIds.computeIfAbsent(tableId, id -> new RowIds(transactions, id));
  }

  private synchronized SchemaCache schemaCacheOf(TableName name) {
    return schemaCaches.computeIfAbsent(
        name,
        known -> new SchemaCache(transactions, leases, name, () -> changes.ensureProgress(name)));
  }

  private static InvalidRequestException tableExists(TableName name) {
    return new InvalidRequestException(ErrorCode.TABLE_EXISTS, "Table " + name + " already exists");
  }
}
