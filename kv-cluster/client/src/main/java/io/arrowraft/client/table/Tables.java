package io.arrowraft.client.table;

import io.arrowraft.client.bulk.Imports;
import io.arrowraft.client.bulk.StagedRange;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.table.change.DeleteRangeTasks;
import io.arrowraft.client.table.change.DroppedNames;
import io.arrowraft.client.table.change.RowEstimate;
import io.arrowraft.client.table.change.SchemaChange;
import io.arrowraft.client.table.change.SchemaChanges;
import io.arrowraft.client.table.change.SchemaJob;
import io.arrowraft.client.table.schema.MetaCounter;
import io.arrowraft.client.table.schema.MetaKeys;
import io.arrowraft.client.table.schema.SchemaCache;
import io.arrowraft.client.table.schema.SchemaRecords;
import io.arrowraft.client.txn.GcBarrier;
import io.arrowraft.client.txn.Snapshot;
import io.arrowraft.client.txn.Transaction;
import io.arrowraft.client.txn.TransactionalReader;
import io.arrowraft.client.txn.Transactions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.Column;
import io.arrowraft.table.DefinitionEdit;
import io.arrowraft.table.SchemaException;
import io.arrowraft.table.SchemaStep;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;

/** The cluster's tables. Names are {@code namespace.table}; safe for use by any thread. */
public final class Tables {
  private final Transactions transactions;
  private final Imports imports;
  private final Executor encoders;
  private final Map<Long, RowIds> rowIds = new TreeMap<>();
  private final Map<TableName, SchemaCache> definitions = new TreeMap<>();

  private final DroppedNames dropped;
  private final DeleteRangeTasks reclaims;
  private final SchemaChanges changes;
  private final Namespaces namespaces;

  /**
   * @param encoders runs what takes processor time: turning rows into bytes
   * @param estimate guesses how long a change of a table will take
   */
  public Tables(
      Transactions transactions, Imports imports, Executor encoders, RowEstimate estimate) {
    this.transactions = transactions;
    this.imports = imports;
    this.encoders = encoders;
    this.dropped = new DroppedNames(transactions);
    this.reclaims = new DeleteRangeTasks(transactions);
    this.changes = new SchemaChanges(transactions, reclaims, estimate);
    this.namespaces = new Namespaces(transactions);
  }

  /**
   * Makes a table, and its namespace if there is none. Where a table of that name was dropped just
   * before, that takes as long as others may still write to the old one: {@code SchemaLease}.
   *
   * @return its schema; fails with {@link ErrorCode#TABLE_EXISTS} if the name is taken
   */
  public CompletableFuture<TableSchema> createTable(TableDefinition definition) {
    definition.toSchema(1);
    return create(
        definition.name(),
        transaction -> MetaCounter.takeTableId(transaction).thenApply(definition::toSchema));
  }

  /** As {@link #createTable}, unless the name is taken, by whatever table; whether it was free. */
  public CompletableFuture<Boolean> createTableIfAbsent(TableDefinition definition) {
    return createTable(definition)
        .thenApply(made -> true)
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof InvalidRequestException refused
                        && refused.code() == ErrorCode.TABLE_EXISTS
                    ? CompletableFuture.completedFuture(false)
                    : CompletableFuture.failedFuture(failure));
  }

  /** Gives a name that is free to the table that {@code made} yields in the same transaction. */
  CompletableFuture<TableSchema> create(
      TableName name, Function<Transaction, CompletableFuture<TableSchema>> made) {
    return naming(name, transactions.retrying(transaction -> create(transaction, name, made)));
  }

  private CompletableFuture<TableSchema> create(
      Transaction transaction,
      TableName name,
      Function<Transaction, CompletableFuture<TableSchema>> made) {
    Bytes key = MetaKeys.table(name);
    return transaction
        .get(key)
        .thenCompose(
            present -> {
              if (present.isPresent()) {
                throw tableExists(name);
              }
              return dropped.pass(transaction, name);
            })
        .thenCompose(passed -> Namespaces.ensure(transaction, name.namespace()))
        .thenCompose(ensured -> made.apply(transaction))
        .thenApply(
            schema -> {
              transaction.insert(key, SchemaRecords.encode(schema));
              return schema;
            });
  }

  /** A commit that met an existing key means that somebody else has made the table meanwhile. */
  private static CompletableFuture<TableSchema> naming(
      TableName name, CompletableFuture<TableSchema> created) {
    return created
        .handle(
            (schema, failure) -> {
              if (failure == null) {
                return CompletableFuture.completedFuture(schema);
              }
              Throwable cause = Async.cause(failure);
              return CompletableFuture.<TableSchema>failedFuture(
                  cause instanceof InvalidRequestException refused
                          && refused.code() == ErrorCode.KEY_EXISTS
                      ? tableExists(name)
                      : cause);
            })
        .thenCompose(Function.identity());
  }

  /**
   * Removes a table. Its space is given back once garbage collection has passed this moment, so
   * that snapshots of before find its rows until then: {@link SchemaChanges#reclaims} shows what
   * waits. Nobody finds rows that writers who had not heard of it still add: they may commit for as
   * long as {@code SchemaLease} says.
   */
  public CompletableFuture<Void> dropTable(String name) {
    TableName parsed = TableNames.parse(name);
    return transactions
        .retrying(transaction -> dropTable(transaction, parsed))
        .thenAccept(id -> reclaims.noted());
  }

  private CompletableFuture<Long> dropTable(Transaction transaction, TableName name) {
    return schema(transaction, name)
        .thenCompose(
            schema -> {
              transaction.delete(MetaKeys.table(name));
              DroppedNames.note(transaction, schema);
              return reclaims.note(
                  transaction, KeyRange.prefix(TableKeys.tablePrefix(schema.tableId())));
            });
  }

  // Changes while the table is in use: docs/decisions/0003. Each returns as soon as it is recorded.

  /** Builds an index; its job's {@code done} tells when it can be read. */
  public CompletableFuture<SchemaJob> addIndex(
      String table, TableDefinition.IndexDefinition index) {
    return changes.submit(
        TableNames.parse(table),
        new SchemaChange.AddIndex(index.name(), index.unique(), index.columns()));
  }

  public CompletableFuture<SchemaJob> dropIndex(String table, String index) {
    return changes.submit(TableNames.parse(table), new SchemaChange.DropIndex(index));
  }

  /** Adds a column, which rows that are there read as its default or NULL. */
  public CompletableFuture<SchemaJob> addColumn(
      String table, TableDefinition.ColumnDefinition column) {
    return addColumns(table, List.of(column));
  }

  /** Adds columns, all at once. */
  public CompletableFuture<SchemaJob> addColumns(
      String table, List<TableDefinition.ColumnDefinition> columns) {
    TableName parsed = TableNames.parse(table);
    List<Column> added = new ArrayList<>();
    try {
      columns.forEach(column -> added.add(column.toColumn(1)));
    } catch (SchemaException | ValueException refused) {
      throw new InvalidRequestException(ErrorCode.INVALID_SCHEMA, refused.getMessage(), refused);
    }
    return changes.submit(parsed, new SchemaChange.AddColumns(added));
  }

  /** Drops a column that is part of no key. Its values go with the next write of each row. */
  public CompletableFuture<SchemaJob> dropColumn(String table, String column) {
    return dropColumns(table, List.of(column));
  }

  /** Drops columns, all at once. */
  public CompletableFuture<SchemaJob> dropColumns(String table, List<String> columns) {
    return changes.submit(TableNames.parse(table), new SchemaChange.DropColumns(columns));
  }

  public CompletableFuture<SchemaJob> renameColumn(String table, String from, String to) {
    return edit(table, List.of(new DefinitionEdit.RenameColumn(from, to)));
  }

  /** Changes names, defaults, comments, properties and types, all at once. */
  public CompletableFuture<SchemaJob> edit(String table, List<DefinitionEdit> edits) {
    return changes.submit(TableNames.parse(table), new SchemaChange.Edit(edits));
  }

  /**
   * Gives a table another name, under which its rows stay where they are.
   *
   * @return fails with {@link ErrorCode#TABLE_EXISTS} or {@link ErrorCode#UNKNOWN_NAMESPACE} if the
   *     name cannot be had
   */
  public CompletableFuture<SchemaJob> renameTable(String from, String to) {
    TableName renamed = TableNames.parse(from);
    TableName name = TableNames.parse(to);
    return now()
        .thenCompose(
            snapshot ->
                Namespaces.require(snapshot, name.namespace())
                    .thenCompose(found -> SchemaRecords.find(snapshot, name)))
        .thenCompose(
            taken -> {
              if (taken.isPresent()) {
                throw tableExists(name);
              }
              return changes.submit(renamed, new SchemaChange.RenameTable(name));
            });
  }

  /**
   * Removes all rows at once. While that goes on, for a lease or two, the table takes no writes.
   */
  public CompletableFuture<SchemaJob> truncate(String table) {
    return changes.submit(TableNames.parse(table), new SchemaChange.Truncate());
  }

  /**
   * Puts an empty table of this definition in the place of the one that has its name. Readers find
   * one or the other at every moment; as with {@link #truncate}, there are no writes for a lease or
   * two.
   */
  public CompletableFuture<SchemaJob> replaceTable(TableDefinition definition) {
    return changes.submit(definition.name(), new SchemaChange.Replace(definition.toSchema(1)));
  }

  /** Begins a table that gets its name once it is filled. */
  public CompletableFuture<TableStage> stage(TableDefinition definition) {
    definition.toSchema(1);
    return stage(definition::toSchema, OptionalLong.empty());
  }

  /** Begins other rows for a table, which keeps its definition and goes on with its row ids. */
  public CompletableFuture<TableStage> stageLike(TableSchema table) {
    return stage(id -> SchemaStep.emptied(table, id), OptionalLong.of(table.tableId()));
  }

  private CompletableFuture<TableStage> stage(
      LongFunction<TableSchema> schema, OptionalLong counter) {
    reclaims.watch();
    return imports
        .hold()
        .thenCompose(
            hold ->
                transactions
                    .retrying(MetaCounter::takeTableId)
                    .thenCompose(id -> stage(schema.apply(id), counter.orElse(id), hold))
                    .whenComplete(
                        (stage, failure) -> {
                          if (failure != null) {
                            hold.close();
                          }
                        }));
  }

  private CompletableFuture<TableStage> stage(TableSchema schema, long counter, GcBarrier hold) {
    KeyRange keys = KeyRange.prefix(TableKeys.tablePrefix(schema.tableId()));
    return transactions
        .retrying(transaction -> reclaims.note(transaction, keys))
        .thenCompose(
            reclaim -> new TableStage(this, transactions, schema, counter, reclaim, hold).open());
  }

  /**
   * A writer to a stage.
   *
   * @param state from {@link TableStage#state}
   * @param bufferBytes of memory in which it gathers rows; as much again is on its way
   */
  public StageWriter stageWriter(byte[] state, long bufferBytes) {
    return TableStage.writer(this, state, Math.max(1, bufferBytes));
  }

  StagedRange stagedRange(TableSchema schema) {
    return imports.staged(Bytes.wrap(TableKeys.importLogPrefix(schema.tableId())));
  }

  /** The changes of all tables: to look at, to cancel, and to take over from clients that died. */
  public SchemaChanges changes() {
    return changes;
  }

  /** The table, as it is defined now; fails with {@link ErrorCode#UNKNOWN_TABLE}. */
  public CompletableFuture<TableHandle> open(String name) {
    TableName parsed = TableNames.parse(name);
    reclaims.watch();
    return definitionsOf(parsed).reload().thenApply(loaded -> handle(loaded.schema()));
  }

  /** A table whose schema the caller has read. */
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
    return definitionsOf(schema.tableName())
        .reload()
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(asChange(schema.tableName(), failure)))
        .thenApply(
            loaded -> {
              table.requirePinnedTo(loaded.schema());
              return table;
            });
  }

  /** For an operation that is in progress, a missing table is a concurrent change. */
  private static Throwable asChange(TableName table, Throwable failure) {
    return Async.cause(failure) instanceof InvalidRequestException rejected
            && rejected.code() == ErrorCode.UNKNOWN_TABLE
        ? new InvalidRequestException(
            ErrorCode.SCHEMA_CHANGED, "table " + table + " was dropped or renamed", rejected)
        : failure;
  }

  private TableHandle handle(TableSchema schema, boolean pinned) {
    return new TableHandle(
        schema,
        pinned,
        definitionsOf(schema.tableName()),
        transactions,
        imports,
        this::rowIdsOf,
        encoders);
  }

  /**
   * A table's schema exactly as of a snapshot or transaction, while a {@link TableHandle} may go by
   * one whose lease still runs. Fails with {@link ErrorCode#UNKNOWN_TABLE} if there was none then.
   */
  public CompletableFuture<TableSchema> schema(TransactionalReader reader, TableName name) {
    return SchemaRecords.get(reader, name);
  }

  /** All tables, by name. */
  public CompletableFuture<List<TableName>> tables() {
    return now()
        .thenCompose(snapshot -> Namespaces.names(snapshot, MetaKeys.tables(), MetaKeys::tableOf));
  }

  /** The tables of a namespace, by name; fails with {@link ErrorCode#UNKNOWN_NAMESPACE}. */
  public CompletableFuture<List<TableName>> tables(String namespace) {
    String checked = TableNames.namespace(namespace);
    return now()
        .thenCompose(
            snapshot ->
                Namespaces.require(snapshot, checked)
                    .thenCompose(found -> Namespaces.tables(snapshot, checked)));
  }

  /** All namespaces, by name. */
  public CompletableFuture<List<String>> namespaces() {
    return namespaces.all();
  }

  /** What is noted of a namespace; fails with {@link ErrorCode#UNKNOWN_NAMESPACE}. */
  public CompletableFuture<Map<String, String>> namespace(String namespace) {
    return namespaces.properties(TableNames.namespace(namespace));
  }

  /** Makes a namespace; whether there was none. */
  public CompletableFuture<Boolean> createNamespace(String namespace) {
    return createNamespace(namespace, Map.of());
  }

  /** As {@link #createNamespace(String)}, and notes something of it, by name. */
  public CompletableFuture<Boolean> createNamespace(
      String namespace, Map<String, String> properties) {
    return namespaces.create(TableNames.namespace(namespace), properties);
  }

  /**
   * Changes what is noted of a namespace.
   *
   * @param properties by name; an empty value removes one
   */
  public CompletableFuture<Void> alterNamespace(
      String namespace, Map<String, Optional<String>> properties) {
    return namespaces.alter(TableNames.namespace(namespace), properties);
  }

  /** Removes a namespace, which must have no tables. */
  public CompletableFuture<Void> dropNamespace(String namespace) {
    return namespaces.drop(
        TableNames.namespace(namespace),
        (transaction, tables) -> {
          if (tables.isEmpty()) {
            return CompletableFuture.completedFuture(null);
          }
          throw new InvalidRequestException(
              ErrorCode.NAMESPACE_NOT_EMPTY, "namespace " + namespace + " has tables");
        });
  }

  /** Removes a namespace with its tables, all at once. */
  public CompletableFuture<Void> dropNamespaceWithTables(String namespace) {
    return namespaces
        .drop(
            TableNames.namespace(namespace),
            (transaction, tables) -> {
              CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
              for (TableName table : tables) {
                done =
                    done.thenCompose(before -> dropTable(transaction, table)).thenAccept(id -> {});
              }
              return done;
            })
        .thenAccept(gone -> reclaims.noted());
  }

  private CompletableFuture<Snapshot> now() {
    return transactions.timestamp().thenApply(transactions::snapshotAt);
  }

  synchronized RowIds rowIdsOf(long tableId) {
    return rowIds.computeIfAbsent(tableId, id -> new RowIds(transactions, id));
  }

  private synchronized SchemaCache definitionsOf(TableName name) {
    return definitions.computeIfAbsent(
        name, known -> new SchemaCache(transactions, name, () -> changes.seeTo(name)));
  }

  private static InvalidRequestException tableExists(TableName name) {
    return new InvalidRequestException(ErrorCode.TABLE_EXISTS, "table " + name + " exists");
  }
}
