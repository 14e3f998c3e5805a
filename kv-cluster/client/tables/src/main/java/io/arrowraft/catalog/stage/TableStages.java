package io.arrowraft.catalog.stage;

import io.arrowraft.catalog.change.SchemaChanges;
import io.arrowraft.catalog.change.TableRecords;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.reclaim.DeleteRangeTasks;
import io.arrowraft.catalog.record.DelegatedCalls;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.Imports;
import io.arrowraft.kv.bulk.StagedRange;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.rows.OpenTables;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Creates staging tables, their writers, and the restores that use them. Thread-safe. */
public final class TableStages {
  private final Transactions transactions;
  private final Imports imports;
  private final OpenTables open;
  private final TableRecords records;
  private final SchemaChanges changes;
  private final DeleteRangeTasks reclaims;

  public TableStages(
      Transactions transactions,
      Imports imports,
      OpenTables open,
      TableRecords records,
      SchemaChanges changes,
      DeleteRangeTasks reclaims) {
    this.transactions = transactions;
    this.imports = imports;
    this.open = open;
    this.records = records;
    this.changes = changes;
    this.reclaims = reclaims;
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
    SchemaRecords.requireWritable(table);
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
                DelegatedCalls.takeTableId(transactions, name)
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

  /** Reads the schemas of the staging tables that have one of the ids and still accept rows. */
  public CompletableFuture<List<TableSchema>> staged(Set<Long> ids) {
    return ids.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : transactions
            .timestamp()
            .thenApply(transactions::snapshotAt)
            .thenCompose(snapshot -> TableStage.schemas(snapshot, ids));
  }

  OpenTables open() {
    return open;
  }

  TableRecords records() {
    return records;
  }

  SchemaChanges changes() {
    return changes;
  }
}
