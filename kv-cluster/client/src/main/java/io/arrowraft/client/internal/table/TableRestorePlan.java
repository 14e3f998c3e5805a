package io.arrowraft.client.internal.table;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.internal.table.schema.CatalogNames;
import io.arrowraft.client.internal.table.schema.NameMatching;
import io.arrowraft.client.internal.table.schema.SchemaRecords;
import io.arrowraft.client.internal.txn.SnapshotReader;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.table.SchemaStep;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Describes what a {@link TableRestore} will do.
 *
 * @param source the table at the past timestamp
 * @param restored the schema to publish, which still has the id of the source
 * @param replaced the table that currently has the name; empty if the restore creates a table
 * @param related the other tables that enforced foreign keys connect with the restored table, in
 *     either direction. The restore does not check these keys
 */
public record TableRestorePlan(
    TableSchema source,
    TableSchema restored,
    Optional<TableSchema> replaced,
    List<TableName> related) {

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
        .thenCompose(
            free -> CatalogNames.schemas(now, table -> parents(table).anyMatch(target::equals)))
        .thenApply(
            referring -> {
              List<TableName> children = referring.stream().map(TableSchema::tableName).toList();
              TableSchema restored = restored(source, target, children, newName.isEmpty());
              List<TableName> related =
                  Stream.concat(children.stream(), parents(restored)).distinct().toList();
              return new TableRestorePlan(source, restored, replaced, related);
            });
  }

  private static CompletableFuture<Optional<TableSchema>> find(
      SnapshotReader snapshot, TableName name, NameMatching matching) {
    return matching == NameMatching.EXACT
        ? SchemaRecords.find(snapshot, name)
        : CatalogNames.spellings(snapshot, name)
            .thenCompose(
                found -> SchemaRecords.find(snapshot, found.size() == 1 ? found.get(0) : name));
  }

  /**
   * Returns the schema of the source with back-references to the present children. Like {@code
   * CREATE TABLE LIKE}, a copy under a new name has no enforced foreign keys.
   */
  private static TableSchema restored(
      TableSchema source, TableName name, List<TableName> children, boolean keepsForeignKeys) {
    TableSchema settled = SchemaStep.settled(source, source.tableId(), name);
    Map<String, String> properties = new TreeMap<>(settled.properties());
    properties.keySet().removeIf(key -> key.startsWith(ForeignKey.BACK_REFERENCE_PREFIX));
    children.forEach(
        child -> properties.put(ForeignKey.BACK_REFERENCE_PREFIX + child, "foreign key"));
    return new TableSchema(
        settled.tableId(),
        name,
        settled.schemaVersion(),
        settled.columns(),
        settled.primaryKey(),
        settled.indexes(),
        settled.state(),
        settled.autoId(),
        settled.evolution(),
        properties,
        settled.constraints().stream()
            .filter(constraint -> keepsForeignKeys || !isEnforcedKey(constraint))
            .toList());
  }

  /** Returns the other tables that the enforced foreign keys of a table refer to. */
  private static Stream<TableName> parents(TableSchema table) {
    return table.constraints().stream()
        .filter(TableRestorePlan::isEnforcedKey)
        .map(key -> ((ForeignKey) key).parent())
        .filter(parent -> !parent.equals(table.tableName()));
  }

  private static boolean isEnforcedKey(TableConstraint constraint) {
    return constraint instanceof ForeignKey key && key.actions().isPresent();
  }

  private static InvalidRequestException didNotExist(TableName name, SnapshotReader past) {
    return new InvalidRequestException(
        ErrorCode.UNKNOWN_TABLE,
        "Table %s did not exist at timestamp %s. Use the name that the table had at that time, or another timestamp."
            .formatted(name, Timestamps.describe(past.timestamp().value())));
  }
}
