package io.arrowraft.catalog.change;

import io.arrowraft.catalog.lease.FenceWait;
import io.arrowraft.catalog.record.BackReference;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.LruCache;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Maintains the {@link BackReference}s of a child for {@link TableRecords}.
 *
 * <p>A parent's writers cache its back-references with its schema. A new one is therefore committed
 * first, in a separate transaction. The transaction that stores the foreign key is then retried. It
 * finds the back-reference, waits for the writers that do not know it, and rewrites it, so that it
 * conflicts with a removal.
 */
final class BackReferences {
  private static final int ANNOUNCEMENTS_MAX = 1024;

  private final Transactions transactions;
  private final FenceWait fence;

  /**
   * When each recent announcement was first read. The wait for a parent's writers counts from then,
   * so that a retry does not start it over. Guarded by this.
   */
  private final LruCache<Announcement, Timestamp> firstRead = LruCache.ofEntries(ANNOUNCEMENTS_MAX);

  private record Announcement(Bytes key, Timestamp announcedAt) {}

  BackReferences(Transactions transactions, FenceWait fence) {
    this.transactions = transactions;
    this.fence = fence;
  }

  /** Returns the other tables that the enforced foreign keys of a table refer to. */
  static Set<TableName> parents(Optional<TableSchema> table) {
    Set<TableName> parents = new TreeSet<>();
    table.ifPresent(
        child -> {
          child.enforcedKeys().forEach(key -> parents.add(key.parent()));
          parents.remove(child.tableName());
        });
    return parents;
  }

  private static Set<Bytes> keys(Optional<TableSchema> table) {
    return parents(table).stream()
        .map(parent -> MetaKeys.backReference(parent, table.orElseThrow().tableName()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Adds and removes the back-references of a changed table.
   *
   * @param together the tables that the transaction writes
   */
  CompletableFuture<Void> update(
      OptimisticTransaction transaction,
      TableRecords.Change change,
      Set<TableName> together,
      boolean checksRows) {
    Set<Bytes> former = keys(change.before());
    Set<Bytes> kept = keys(change.after());
    former.stream().filter(key -> !kept.contains(key)).forEach(transaction::delete);
    BackReference announced =
        new BackReference(transaction.timestamp(), change.hasRows() && checksRows);
    Map<Bytes, Bytes> missing = new TreeMap<>();
    List<Long> live = new ArrayList<>();
    List<Announcement> announcements = new ArrayList<>();
    return Async.forEach(
            parents(change.after()),
            parent -> {
              Bytes key = MetaKeys.backReference(parent, change.after().orElseThrow().tableName());
              if (former.contains(key) && !hasNewKeyTo(parent, change)) {
                return CompletableFuture.completedFuture(null);
              }
              transaction.delete(MetaKeys.nameGuard(parent));
              return SchemaRecords.find(transaction, parent)
                  .thenAcceptBoth(
                      transaction.get(key),
                      (table, stored) -> {
                        Optional<BackReference> known = stored.map(BackReference::decode);
                        if (table.isPresent() && !together.contains(parent)) {
                          requireOpen(table.get());
                          live.add(table.get().tableId());
                          known.ifPresent(
                              found ->
                                  announcements.add(new Announcement(key, found.announcedAt())));
                          if (known
                              .filter(found -> found.validating() || !announced.validating())
                              .isEmpty()) {
                            missing.put(key, announced.encode());
                          }
                        }
                        transaction.put(
                            key,
                            new BackReference(known.orElse(announced).announcedAt(), false)
                                .encode());
                      });
            })
        .thenCompose(
            read ->
                missing.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : announceAndRetry(missing))
        .thenCompose(
            known ->
                live.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : fence.await(live, knownSince(announcements, transaction.timestamp())));
  }

  /**
   * Returns a timestamp at which all announcements had been committed, given that they are at
   * {@code now}.
   */
  private synchronized Timestamp knownSince(List<Announcement> announcements, Timestamp now) {
    Timestamp latest = Timestamp.ZERO;
    for (Announcement each : announcements) {
      Timestamp first = firstRead.computeIfAbsent(each, unseen -> now);
      latest = first.compareTo(latest) > 0 ? first : latest;
    }
    return latest;
  }

  private static boolean hasNewKeyTo(TableName parent, TableRecords.Change change) {
    return change.after().orElseThrow().enforcedKeys().stream()
        .anyMatch(
            key ->
                key.parent().equals(parent)
                    && key.validating()
                    && !change.before().orElseThrow().constraints().contains(key));
  }

  private static void requireOpen(TableSchema parent) {
    if (parent.state() != SchemaState.PUBLIC) {
      throw new TransactionAbortedException(
          ErrorCode.SCHEMA_CHANGED,
          "Table " + parent.tableName() + " is being truncated or replaced");
    }
  }

  private CompletableFuture<Void> announceAndRetry(Map<Bytes, Bytes> references) {
    return transactions
        .retrying(
            transaction -> {
              references.forEach(transaction::put);
              return CompletableFuture.completedFuture(null);
            })
        .thenRun(
            () -> {
              throw new TransactionAbortedException(
                  ErrorCode.SCHEMA_CHANGED,
                  "The parent table of a foreign key was changed while the key was being added. If rows are being deleted from it, pause that and retry.");
            });
  }

  /** Commits the back-references that a table needs once its rows have been replaced. */
  CompletableFuture<Void> announce(TableSchema staged) {
    Set<Bytes> keys = keys(Optional.of(staged));
    return transactions.retrying(
        transaction ->
            transaction
                .batchGet(keys)
                .thenAccept(
                    found ->
                        keys.stream()
                            .filter(key -> !found.containsKey(key))
                            .forEach(
                                key ->
                                    transaction.put(
                                        key,
                                        new BackReference(transaction.timestamp(), false)
                                            .encode()))));
  }

  /** Moves a back-reference to the new name of its parent, under which no client has a lease. */
  static void move(
      OptimisticTransaction transaction, TableName from, TableName to, TableName child) {
    transaction.delete(MetaKeys.backReference(from, child));
    transaction.put(
        MetaKeys.backReference(to, child),
        new BackReference(transaction.timestamp(), false).encode());
  }
}
