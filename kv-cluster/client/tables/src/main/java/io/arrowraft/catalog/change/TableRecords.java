package io.arrowraft.catalog.change;

import io.arrowraft.catalog.change.SchemaChangeException.Kind;
import io.arrowraft.catalog.lease.DroppedNames;
import io.arrowraft.catalog.lease.FenceWait;
import io.arrowraft.catalog.lease.SchemaLeases;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.name.Namespaces;
import io.arrowraft.catalog.reclaim.DeleteRangeTasks;
import io.arrowraft.catalog.record.BackReference;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.function.stored.RowRules;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the records of tables. Every creation, alteration, replacement, rename, drop and restore
 * passes through {@link #write}, which maintains these invariants:
 *
 * <ol>
 *   <li>A table's namespace exists, and no other table or view has its name. A name is reused only
 *       when no client can still write to its previous table.
 *   <li>An enforced foreign key fits its table and, if that exists, its parent. It follows the
 *       names of the parent and of its columns.
 *   <li>The parent has a {@link BackReference} for each child, and its writers know it before the
 *       key takes effect.
 *   <li>Unless foreign keys are not checked, the parent exists, and a new table with rows violates
 *       no key. A job checks the rows of an existing table before it calls this class.
 *   <li>The keys of a table id or an index that is no longer in use have a delete-range task.
 *   <li>Only a writer from {@link #includingReplicas} changes a replica, or refers to one in a
 *       foreign key.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class TableRecords {
  /**
   * The change of one record.
   *
   * @param hasRows whether a new table is published with rows
   */
  public record Change(Optional<TableSchema> before, Optional<TableSchema> after, boolean hasRows) {
    public static Change create(TableSchema table, boolean hasRows) {
      return new Change(Optional.empty(), Optional.of(table), hasRows);
    }

    public static Change update(TableSchema before, TableSchema after) {
      return new Change(Optional.of(before), Optional.of(after), false);
    }

    public static Change drop(TableSchema table) {
      return new Change(Optional.of(table), Optional.empty(), false);
    }

    private boolean keepsName() {
      return before.map(TableSchema::tableName).equals(after.map(TableSchema::tableName));
    }
  }

  private final Transactions transactions;
  private final DroppedNames dropped;
  private final DeleteRangeTasks reclaims;
  private final BackReferences references;
  private final FenceWait fence;
  private final boolean checksForeignKeys;
  private final boolean changesReplicas;

  public TableRecords(Transactions transactions, SchemaLeases leases, DeleteRangeTasks reclaims) {
    this.transactions = transactions;
    this.dropped = new DroppedNames(transactions, leases);
    this.reclaims = reclaims;
    this.fence = new FenceWait(transactions, leases);
    this.references = new BackReferences(transactions, fence);
    this.checksForeignKeys = true;
    this.changesReplicas = false;
  }

  private TableRecords(TableRecords shared, boolean checksForeignKeys, boolean changesReplicas) {
    this.fence = shared.fence;
    this.changesReplicas = changesReplicas;
    this.transactions = shared.transactions;
    this.dropped = shared.dropped;
    this.reclaims = shared.reclaims;
    this.references = shared.references;
    this.checksForeignKeys = checksForeignKeys;
  }

  /** Returns a writer that acts like MySQL with the given value of {@code foreign_key_checks}. */
  public TableRecords checkingForeignKeys(boolean checks) {
    return new TableRecords(this, checks, changesReplicas);
  }

  /** Returns a writer that may also change replicas. It does not check foreign keys. */
  public TableRecords includingReplicas() {
    return new TableRecords(this, false, true);
  }

  /** Waits until no client uses the schemas that tables had before a timestamp. */
  public CompletableFuture<Void> awaitLeases(Collection<Long> tableIds, Timestamp changed) {
    return fence.await(tableIds, changed);
  }

  /** Schedules the deletion of a table that has no name. See {@code TableStage#keep}. */
  public CompletableFuture<Void> discard(OptimisticTransaction transaction, TableSchema unnamed) {
    return reclaim(transaction, Change.drop(unnamed));
  }

  boolean checksForeignKeys() {
    return checksForeignKeys;
  }

  BackReferences references() {
    return references;
  }

  /** Waits until no client can still read or write a table that was dropped. */
  public CompletableFuture<Void> awaitDropped(TableName name) {
    return transactions.retrying(transaction -> dropped.awaitReusable(transaction, name));
  }

  /**
   * Creates a table, and its namespace if necessary. Fails with {@link ErrorCode#TABLE_EXISTS} if
   * the name is in use.
   *
   * @param schema builds the schema in the transaction, unless a table has exactly this name
   */
  public CompletableFuture<TableSchema> create(
      TableName name,
      NameMatching matching,
      boolean hasRows,
      Function<OptimisticTransaction, CompletableFuture<TableSchema>> schema) {
    return transactions.retrying(
        transaction ->
            // Other spellings require a listing of the namespace, which is left to write().
            CatalogNames.requireFree(transaction, name, NameMatching.EXACT, Optional.empty())
                .thenCompose(free -> schema.apply(transaction))
                .thenCompose(
                    table ->
                        write(transaction, List.of(Change.create(table, hasRows)), matching)
                            .thenApply(written -> table)));
  }

  /**
   * Applies changes of different tables. After a failure, the transaction must not be committed.
   *
   * @param matching determines which new names conflict with existing ones
   * @return a future that fails with an {@link InvalidRequestException} if a change would violate
   *     an invariant, or with a {@link TransactionAbortedException} if the transaction must be
   *     retried
   */
  public CompletableFuture<Void> write(
      OptimisticTransaction transaction, List<Change> changes, NameMatching matching) {
    Set<TableName> together =
        changes.stream()
            .flatMap(change -> change.after().stream())
            .map(TableSchema::tableName)
            .collect(Collectors.toSet());
    return Async.forEach(changes, change -> writeRecord(transaction, change, matching))
        .thenCompose(written -> Async.forEach(changes, change -> follow(transaction, change)))
        .thenCompose(
            followed -> Async.forEach(changes, change -> requireValidKeys(transaction, change)))
        .thenCompose(
            valid ->
                Async.forEach(
                    changes,
                    change -> references.update(transaction, change, together, checksForeignKeys)))
        .thenCompose(
            linked ->
                Async.forEach(changes, change -> requireValidRows(transaction, change, together)))
        .thenCompose(valid -> Async.forEach(changes, change -> reclaim(transaction, change)))
        .exceptionally(
            failure -> {
              throw new CompletionException(
                  Async.cause(failure) instanceof SchemaChangeException rejected
                      ? rejected.toRequestFailure()
                      : Async.cause(failure));
            });
  }

  private CompletableFuture<Void> writeRecord(
      OptimisticTransaction transaction, Change change, NameMatching matching) {
    Optional<TableSchema> replica =
        change
            .before()
            .filter(TableSchema::isReplica)
            .or(() -> change.after().filter(TableSchema::isReplica));
    if (replica.isPresent() && !changesReplicas) {
      return CompletableFuture.failedFuture(
          SchemaChangeException.of(SchemaRecords.readOnly(replica.get())));
    }
    CompletableFuture<Void> named = CompletableFuture.completedFuture(null);
    if (!change.keepsName() && change.after().isPresent()) {
      TableName name = change.after().get().tableName();
      named =
          CatalogNames.requireFree(
                  transaction, name, matching, change.before().map(TableSchema::tableName))
              .thenCompose(
                  free ->
                      change.before().isPresent()
                          ? Namespaces.require(transaction, name.namespace())
                          : CompletableFuture.completedFuture(null))
              .thenCompose(exists -> Namespaces.ensure(transaction, name.namespace(), matching))
              .thenCompose(ensured -> dropped.awaitReusable(transaction, name));
    }
    return named.thenRun(
        () -> {
          if (!change.keepsName() && change.before().isPresent()) {
            transaction.delete(MetaKeys.table(change.before().get().tableName()));
            transaction.delete(MetaKeys.nameGuard(change.before().get().tableName()));
            DroppedNames.recordDrop(transaction, change.before().get());
          }
          change.after().ifPresent(table -> put(transaction, table));
        });
  }

  private static void put(OptimisticTransaction transaction, TableSchema table) {
    transaction.put(MetaKeys.table(table.tableName()), SchemaRecords.encode(table));
    transaction.delete(MetaKeys.nameGuard(table.tableName()));
  }

  /** Rewrites the foreign keys to a table that is renamed, or whose columns are. */
  private static CompletableFuture<Void> follow(OptimisticTransaction transaction, Change change) {
    if (change.before().isEmpty()
        || change.after().isEmpty()
        || change.before().get().tableId() != change.after().get().tableId()
        || (change.keepsName()
            && change.before().get().columns().equals(change.after().get().columns()))) {
      return CompletableFuture.completedFuture(null);
    }
    TableSchema before = change.before().get();
    TableSchema after = change.after().get();
    return Relationship.withChildren(transaction, before)
        .thenAccept(
            all -> {
              for (TableSchema child : all.stream().map(Relationship::child).distinct().toList()) {
                TableSchema followed =
                    SchemaStep.following(
                        child,
                        before.tableName(),
                        key ->
                            key.referringTo(
                                after.tableName(),
                                key.parentColumns().stream()
                                    .map(name -> newName(key, name, before, after))
                                    .toList()));
                if (!followed.constraints().equals(child.constraints())) {
                  put(transaction, followed);
                  if (!change.keepsName()) {
                    BackReferences.move(
                        transaction, before.tableName(), after.tableName(), child.tableName());
                  }
                }
              }
            });
  }

  private static String newName(
      ForeignKey key, String name, TableSchema before, TableSchema after) {
    Optional<Column> old = before.column(name);
    Optional<Column> kept = old.flatMap(column -> after.columnById(column.id()));
    if (!key.isEnforced() || old.isEmpty()) {
      return kept.map(Column::name).orElse(name);
    }
    // The two tables are cached separately, so a name must never change its meaning in one step.
    long id = old.get().id();
    if (kept.isEmpty()
        || Stream.concat(after.column(name).stream(), before.column(kept.get().name()).stream())
            .anyMatch(column -> column.id() != id)) {
      throw SchemaChangeException.of(
          Kind.INVALID_FOREIGN_KEY,
          "Foreign key %s needs column %s of table %s, so the column cannot be dropped, or exchange its name with another."
              .formatted(key.name(), name, before.tableName()));
    }
    return kept.get().name();
  }

  private CompletableFuture<Void> requireValidKeys(
      OptimisticTransaction transaction, Change change) {
    if (change.after().isEmpty()) {
      return requireUnreferenced(transaction, change.before().orElseThrow(), "drop");
    }
    requireEvaluable(change.after().get());
    Set<TableName> formerParents = BackReferences.parents(change.before());
    return Relationship.of(transaction, change.after().get())
        .thenAccept(
            all -> {
              for (Relationship each : all) {
                ForeignKey key = each.key();
                if (!changesReplicas && each.parent().filter(TableSchema::isReplica).isPresent()) {
                  throw SchemaChangeException.of(
                      Kind.INVALID_FOREIGN_KEY,
                      "Foreign key %s cannot be enforced, because table %s is a replica, whose rows can be deleted at any time. Omit the key."
                          .formatted(key.name(), key.parent()));
                }
                if (each.link().isEmpty()
                    && checksForeignKeys
                    && !formerParents.contains(key.parent())) {
                  throw SchemaChangeException.of(
                      Kind.INVALID_FOREIGN_KEY,
                      "Foreign key %s of table %s refers to table %s, which does not exist. Create it first, or set foreign_key_checks = 0."
                          .formatted(key.name(), each.child().tableName(), key.parent()));
                }
              }
            });
  }

  /** A table whose stored expressions do not compile could not be opened. */
  private static void requireEvaluable(TableSchema table) {
    try {
      RowRules unused = new RowRules(table);
    } catch (SchemaException invalid) {
      throw SchemaChangeException.of(Kind.OTHER, invalid.getMessage());
    }
  }

  /**
   * Fails with a {@link SchemaChangeException} if foreign keys are checked and another table refers
   * to {@code parent}.
   *
   * @param verb what is done to the table, such as "drop" or "truncate"
   */
  CompletableFuture<Void> requireUnreferenced(
      TransactionalReader reader, TableSchema parent, String verb) {
    return Relationship.withChildren(reader, parent)
        .thenAccept(
            all -> {
              if (checksForeignKeys && !all.isEmpty()) {
                throw SchemaChangeException.of(
                    Kind.ROW_IS_REFERENCED,
                    "Cannot %s table %s, because foreign key %s of table %s refers to it. Drop the foreign key first, or set foreign_key_checks = 0."
                        .formatted(
                            verb,
                            parent.tableName(),
                            all.get(0).key().name(),
                            all.get(0).child().tableName()));
              }
            });
  }

  /** Tables that are published together come from one snapshot, in which their keys held. */
  private CompletableFuture<Void> requireValidRows(
      OptimisticTransaction transaction, Change change, Set<TableName> together) {
    if (!change.hasRows() || !checksForeignKeys) {
      return CompletableFuture.completedFuture(null);
    }
    return Relationship.of(transaction, change.after().orElseThrow())
        .thenCompose(
            all ->
                Async.forEach(
                    all.stream()
                        .filter(
                            each ->
                                together.size() == 1
                                    || !together.contains(each.key().parent())
                                    || !together.contains(each.child().tableName()))
                        .toList(),
                    each ->
                        new RowValidation(transactions)
                            .requireParents(each, () -> CompletableFuture.completedFuture(null))));
  }

  private CompletableFuture<Void> reclaim(OptimisticTransaction transaction, Change change) {
    List<KeyRange> unused = new ArrayList<>();
    change
        .before()
        .ifPresent(
            before -> {
              long id = before.tableId();
              Optional<TableSchema> kept = change.after().filter(after -> after.tableId() == id);
              if (kept.isEmpty()) {
                unused.add(KeyRange.prefix(TableKeys.tablePrefix(id)));
              } else {
                before.indexes().stream()
                    .filter(index -> kept.get().indexById(index.id()).isEmpty())
                    .forEach(index -> unused.add(TableKeys.indexRange(id, index.id())));
              }
            });
    return Async.forEach(
        unused, range -> reclaims.add(transaction, range).thenRun(reclaims::onTaskAdded));
  }
}
