package io.arrowraft.catalog.stage;

import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Describes what a {@link TableRestore} will do.
 *
 * @param source the table at the past timestamp
 * @param restored the schema to publish, which still has the id of the source
 * @param replaced the table that currently has the name; empty if the restore creates a table
 */
public record TableRestorePlan(
    TableSchema source, TableSchema restored, Optional<TableSchema> replaced) {

  static CompletableFuture<TableRestorePlan> read(
      SnapshotReader past,
      SnapshotReader now,
      TableName name,
      Optional<TableName> newName,
      NameMatching matching) {
    return find(past, name, matching)
        .thenApply(found -> found.orElseThrow(() -> didNotExist(name, past)))
        .thenCompose(
            source ->
                (newName.isPresent()
                        ? CompletableFuture.completedFuture(Optional.<TableSchema>empty())
                        : find(now, source.tableName(), matching))
                    .thenCompose(replaced -> read(now, source, replaced, newName, matching)));
  }

  private static CompletableFuture<TableRestorePlan> read(
      SnapshotReader now,
      TableSchema source,
      Optional<TableSchema> replaced,
      Optional<TableName> newName,
      NameMatching matching) {
    TableName target = newName.orElse(replaced.orElse(source).tableName());
    return (replaced.isPresent()
            ? CompletableFuture.<Void>completedFuture(null)
            : CatalogNames.requireFree(now, target, matching, Optional.empty()))
        .thenApply(
            free ->
                new TableRestorePlan(
                    source, SchemaStep.settled(source, source.tableId(), target), replaced));
  }

  private static CompletableFuture<Optional<TableSchema>> find(
      SnapshotReader snapshot, TableName name, NameMatching matching) {
    return matching == NameMatching.EXACT
        ? SchemaRecords.find(snapshot, name)
        : CatalogNames.spellings(snapshot, name)
            .thenCompose(
                found -> SchemaRecords.find(snapshot, found.size() == 1 ? found.get(0) : name));
  }

  private static InvalidRequestException didNotExist(TableName name, SnapshotReader past) {
    return new InvalidRequestException(
        ErrorCode.UNKNOWN_TABLE,
        "Table %s did not exist at timestamp %s. Use the name that the table had at that time, or another timestamp."
            .formatted(name, Timestamps.describe(past.timestamp().value())));
  }
}
