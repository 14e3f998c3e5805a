package io.arrowraft.catalog.lease;

import io.arrowraft.catalog.proto.CatalogProtos;
import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the names of recently dropped tables. Clients that have not yet seen a drop keep writing
 * to the old table until their schema lease expires. These writes are discarded with the table,
 * which is harmless unless a new table with the same name already exists. Creating a table with
 * such a name therefore waits for the leases to expire.
 */
public final class DroppedNames {
  private static final Logger LOG = LoggerFactory.getLogger(DroppedNames.class);
  private static final int PAGE = 1024;

  private final FenceWait fence;

  public DroppedNames(Transactions transactions, SchemaLeases leases) {
    this.fence = new FenceWait(transactions, leases);
  }

  /**
   * The stored record of a drop.
   *
   * @param begun start timestamp of the transaction that dropped the table
   */
  private record Drop(Timestamp begun, long tableId) {
    Bytes encode() {
      return CatalogRecords.encode(
          CatalogProtos.DroppedName.newBuilder()
              .setBegun(begun.value())
              .setTableId(tableId)
              .build());
    }

    static Drop decode(Bytes stored) {
      return CatalogRecords.decode(
          "a dropped table",
          stored,
          CatalogProtos.DroppedName.parser(),
          in -> new Drop(new Timestamp(in.getBegun()), in.getTableId()));
    }

    /**
     * Returns an upper bound on the commit timestamp of the drop.
     *
     * @param seen a timestamp at which the drop was observed
     */
    Timestamp latest(Timestamp seen) {
      Timestamp end = SchemaLease.endOf(begun);
      return end.compareTo(seen) < 0 ? end : seen;
    }
  }

  /** Fails unless a value is the record of a drop. */
  public static void requireValid(Bytes stored) {
    Drop.decode(stored);
  }

  /** Records a table's name in the transaction that drops the table. */
  public static void recordDrop(OptimisticTransaction transaction, TableSchema schema) {
    // Limit the drop's commit timestamp: readers of the record rely on it to compute when the old
    // leases expire.
    LeaseFence.bind(transaction);
    transaction.put(
        MetaKeys.dropped(schema.tableName()),
        new Drop(transaction.timestamp(), schema.tableId()).encode());
  }

  /**
   * Waits until no client can still use the previous table with this name. Called in the
   * transaction that assigns the name to a new table.
   */
  public CompletableFuture<Void> awaitReusable(OptimisticTransaction transaction, TableName name) {
    Bytes key = MetaKeys.dropped(name);
    return transaction
        .get(key)
        .thenCompose(
            noted -> {
              if (noted.isEmpty()) {
                return CompletableFuture.completedFuture(null);
              }
              transaction.delete(key);
              Drop drop = Drop.decode(noted.get());
              return fence.await(drop.tableId(), drop.latest(transaction.timestamp()));
            });
  }

  /** Deletes the records of names that can now be reused without waiting. */
  public static CompletableFuture<Void> removeExpired(Transactions transactions) {
    Bytes prefix = MetaKeys.droppedNames();
    return transactions.retrying(
        transaction ->
            transaction
                .scan(prefix, MetaKeys.endOf(prefix), PAGE)
                .thenCompose(
                    page ->
                        Async.forEach(
                            page.pairs(),
                            pair -> removeIfExpired(transactions, transaction, pair))));
  }

  private static CompletableFuture<Void> removeIfExpired(
      Transactions transactions, OptimisticTransaction transaction, KeyValue pair) {
    Timestamp now = transaction.timestamp();
    Drop drop = Drop.decode(pair.value());
    Timestamp end = SchemaLease.endOf(drop.latest(now));
    if (!now.isAfter(end)) {
      return CompletableFuture.completedFuture(null);
    }
    // Reads without a timestamp learn of the expiry only through this scan.
    KeyRange keys = KeyRange.prefix(TableKeys.tablePrefix(drop.tableId()));
    return transactions
        .raiseMaxTs(keys, end)
        .thenRun(() -> transaction.delete(pair.key()))
        .exceptionally(
            failure -> {
              LOG.debug(
                  "Failed to scan a dropped table for locks, so its name stays recorded", failure);
              return null;
            });
  }
}
