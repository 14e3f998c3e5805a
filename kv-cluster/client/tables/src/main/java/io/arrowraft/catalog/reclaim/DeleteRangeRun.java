package io.arrowraft.catalog.reclaim;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.catalog.record.StreamMarkers;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes one delete-range task if the GC safe point has passed its drop, resuming from the
 * recorded progress. Deleting a range twice is harmless, so the ownership lease only avoids
 * duplicate work. Progress is saved every few regions.
 */
final class DeleteRangeRun {
  private static final Logger LOG = LoggerFactory.getLogger(DeleteRangeRun.class);
  private static final Duration OWNERSHIP = Duration.ofMinutes(1);
  private static final int REGIONS_AT_ONCE = 16;
  private static final int TABLES_AT_ONCE = 200;
  private static final int KEYS_AT_ONCE = 2_048;

  private final Transactions transactions;
  private final long id;

  /** Unique owner id of this run: the start timestamp of the transaction that acquired the task. */
  private long owner;

  private boolean deleteRangeDenied;

  DeleteRangeRun(Transactions transactions, long id) {
    this.transactions = transactions;
    this.id = id;
  }

  /** Runs the task and returns whether it is complete. */
  CompletableFuture<Boolean> run() {
    return transactions
        .safePoint()
        .thenCompose(
            safePoint ->
                change((transaction, found) -> acquire(found, safePoint, transaction.timestamp())))
        .thenCompose(
            after -> {
              if (after.isEmpty() || after.get().owner() != owner || owner == 0) {
                return CompletableFuture.completedFuture(after.isEmpty());
              }
              DeleteRangeTask mine = after.get();
              LOG.info(
                  "Deleting the key range of a dropped table or index: reclaim={}, keys={}",
                  id,
                  mine.keys());
              return requireUnused(mine)
                  .thenCompose(
                      unused -> destroy(mine, mine.next().isEmpty() ? mine.start() : mine.next()));
            });
  }

  private DeleteRangeTask acquire(DeleteRangeTask found, Timestamp safePoint, Timestamp now) {
    if (found.isOwnedByOther(owner, now)) {
      return found;
    }
    DeleteRangeTask seen = found.seenDroppedAt(now);
    if (!seen.isDue(safePoint)) {
      return seen;
    }
    owner = now.value();
    return owned(seen, now);
  }

  private DeleteRangeTask owned(DeleteRangeTask reclaim, Timestamp now) {
    return reclaim.ownedBy(owner, now.physicalMillis() + OWNERSHIP.toMillis());
  }

  private CompletableFuture<Boolean> destroy(DeleteRangeTask reclaim, Bytes from) {
    return removeSome(from, reclaim.end())
        .thenCompose(
            next ->
                next.isEmpty()
                    ? finishTask(reclaim.keys())
                    : change((transaction, found) -> advance(found, next.get(), transaction))
                        .thenCompose(
                            after ->
                                after.isPresent() && after.get().owner() == owner
                                    ? destroy(after.get(), next.get())
                                    : CompletableFuture.completedFuture(after.isEmpty())));
  }

  /**
   * Removes the first part of a range. Returns the start of the remainder, or empty if nothing
   * remains.
   */
  private CompletableFuture<Optional<Bytes>> removeSome(Bytes from, Bytes end) {
    if (deleteRangeDenied) {
      return deleteKeys(from, end);
    }
    return transactions
        .destroy(from, end, REGIONS_AT_ONCE)
        .exceptionallyCompose(
            failure -> {
              if (Async.cause(failure) instanceof InvalidRequestException denied
                  && denied.code() == ErrorCode.PERMISSION_DENIED) {
                LOG.info(
                    "Range deletion is not permitted, deleting keys in transactions instead:"
                        + " reclaim={}",
                    id);
                deleteRangeDenied = true;
                return deleteKeys(from, end);
              }
              return CompletableFuture.failedFuture(failure);
            });
  }

  /**
   * Deletes keys in an ordinary transaction, which needs no special permission. Garbage collection
   * frees the space later.
   */
  private CompletableFuture<Optional<Bytes>> deleteKeys(Bytes from, Bytes end) {
    return transactions.retrying(
        transaction ->
            transaction
                .scan(ScanRange.of(from, end).withoutValues(), KEYS_AT_ONCE)
                .thenApply(
                    page -> {
                      page.pairs().forEach(pair -> transaction.delete(pair.key()));
                      return page.continuation();
                    }));
  }

  private DeleteRangeTask advance(
      DeleteRangeTask found, Bytes next, OptimisticTransaction transaction) {
    // Every user can read the record, so it may contain a region boundary, but not the key of a
    // row.
    DeleteRangeTask advanced = deleteRangeDenied ? found : found.at(next);
    return found.owner() == owner ? owned(advanced, transaction.timestamp()) : found;
  }

  private CompletableFuture<Boolean> finishTask(KeyRange keys) {
    return transactions.retrying(
        transaction -> {
          transaction.delete(MetaKeys.reclaim(id));
          long table = TableKeys.tableIdOf(keys.start().unsafeArray()).orElse(0);
          if (!keys.equals(KeyRange.prefix(TableKeys.tablePrefix(table)))) {
            return CompletableFuture.completedFuture(true);
          }
          transaction.delete(MetaKeys.statistics(table));
          return StreamMarkers.remove(transaction, table).thenApply(removed -> true);
        });
  }

  /** Updates the task's record and returns the result, or empty if the record no longer exists. */
  private CompletableFuture<Optional<DeleteRangeTask>> change(
      BiFunction<OptimisticTransaction, DeleteRangeTask, DeleteRangeTask> change) {
    return transactions.retrying(
        transaction ->
            transaction
                .get(MetaKeys.reclaim(id))
                .thenApply(
                    stored ->
                        stored.map(
                            bytes -> {
                              DeleteRangeTask found = DeleteRangeTask.decode(id, bytes);
                              DeleteRangeTask after = change.apply(transaction, found);
                              if (!after.equals(found)) {
                                transaction.put(MetaKeys.reclaim(id), after.encode());
                              }
                              return after;
                            })));
  }

  /**
   * Checks that no table uses the range before it is irreversibly deleted. Ids are never reused, so
   * an overlap with an existing table means that the record is corrupt.
   */
  private CompletableFuture<Void> requireUnused(DeleteRangeTask reclaim) {
    return transactions
        .timestamp()
        .thenCompose(
            now -> requireUnused(transactions.snapshotAt(now), MetaKeys.tables(), reclaim));
  }

  private CompletableFuture<Void> requireUnused(
      SnapshotReader snapshot, Bytes from, DeleteRangeTask reclaim) {
    return snapshot
        .scan(from, MetaKeys.endOf(MetaKeys.tables()), TABLES_AT_ONCE)
        .thenCompose(
            page -> {
              for (KeyValue pair : page.pairs()) {
                TableSchema schema =
                    SchemaRecords.decode(MetaKeys.tableOf(pair.key()), pair.value());
                if (uses(schema, reclaim.keys())) {
                  throw new InvalidRequestException(
                      ErrorCode.CORRUPT_DATA,
                      "Delete-range task "
                          + id
                          + " was not run because its range "
                          + reclaim.keys()
                          + " is in use by table "
                          + schema.tableName());
                }
              }
              return page.continuation().isEmpty()
                  ? CompletableFuture.completedFuture(null)
                  : requireUnused(snapshot, page.continuation().get(), reclaim);
            });
  }

  private static boolean uses(TableSchema schema, KeyRange keys) {
    long table = schema.tableId();
    if (TableKeys.tableRange(table).intersection(keys).isPresent()) {
      return true;
    }
    for (IndexSchema index : schema.indexes()) {
      if (TableKeys.indexRange(table, index.id()).intersection(keys).isPresent()) {
        return true;
      }
    }
    return false;
  }
}
