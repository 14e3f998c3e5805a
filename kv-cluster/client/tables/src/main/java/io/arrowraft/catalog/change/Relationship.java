package io.arrowraft.catalog.change;

import io.arrowraft.catalog.record.BackReference;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.row.ForeignKeyLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An enforced foreign key and its two tables.
 *
 * @param parent empty if it does not exist, which requires that foreign keys were not checked
 */
record Relationship(ForeignKey key, TableSchema child, Optional<TableSchema> parent) {
  /** Returns the foreign keys of a table, whose schema need not be the stored one. */
  static CompletableFuture<List<Relationship>> withParents(
      TransactionalReader reader, TableSchema child) {
    List<Relationship> all = new ArrayList<>();
    return Async.forEach(
            child.enforcedKeys(),
            key ->
                (key.parent().equals(child.tableName())
                        ? CompletableFuture.completedFuture(Optional.of(child))
                        : SchemaRecords.find(reader, key.parent()))
                    .thenAccept(parent -> all.add(new Relationship(key, child, parent))))
        .thenApply(done -> all);
  }

  /**
   * Returns the foreign keys of other tables to a table, whose schema need not be the stored one.
   */
  static CompletableFuture<List<Relationship>> withChildren(
      TransactionalReader reader, TableSchema parent) {
    TableName name = parent.tableName();
    return BackReference.of(reader, name)
        .thenCompose(
            children -> reader.batchGet(children.keySet().stream().map(MetaKeys::table).toList()))
        .thenApply(
            stored ->
                stored.entrySet().stream()
                    .map(
                        pair ->
                            SchemaRecords.decode(MetaKeys.tableOf(pair.getKey()), pair.getValue()))
                    .flatMap(
                        child ->
                            child.enforcedKeys().stream()
                                .filter(key -> key.parent().equals(name))
                                .map(key -> new Relationship(key, child, Optional.of(parent))))
                    .toList());
  }

  /** Returns the foreign keys of and to a table. */
  static CompletableFuture<List<Relationship>> of(TransactionalReader reader, TableSchema table) {
    return withParents(reader, table)
        .thenCombine(
            withChildren(reader, table),
            (own, others) -> Stream.concat(own.stream(), others.stream()).toList());
  }

  /** Returns the ids of all tables in the relationships. */
  static Set<Long> tableIds(List<Relationship> all) {
    return all.stream()
        .flatMap(each -> Stream.concat(Stream.of(each.child), each.parent.stream()))
        .map(TableSchema::tableId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Fails if the rows of one of the tables are about to be replaced, so that checking them would
   * prove nothing. A replacement closes its table before it calls this method, so at least one of
   * two concurrent changes sees the other.
   */
  void requireOpen() {
    for (TableSchema table : Stream.concat(Stream.of(child), parent.stream()).toList()) {
      if (table.state() != SchemaState.PUBLIC) {
        throw SchemaChangeException.of(
            SchemaChangeException.Kind.OTHER,
            "Foreign key %s cannot be checked while the rows of table %s are being replaced. Retry when that has finished."
                .formatted(key.name(), table.tableName()));
      }
    }
  }

  /** Resolves the key, or throws a {@link SchemaChangeException} if it does not fit its tables. */
  Optional<ForeignKeyLink> link() {
    try {
      ForeignKeyLink.requireValid(key, child);
      return parent.map(table -> new ForeignKeyLink(key, child, table));
    } catch (SchemaException invalid) {
      throw SchemaChangeException.of(
          SchemaChangeException.Kind.INVALID_FOREIGN_KEY, invalid.getMessage());
    }
  }
}
