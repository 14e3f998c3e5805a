package io.arrowraft.catalog.record;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** A persistent counter, encoded as a version byte followed by the last allocated value. */
public final class MetaCounter {
  private static final byte VERSION = 1;
  private static final int LENGTH = 1 + Long.BYTES;

  private MetaCounter() {}

  /**
   * The highest id that TiDB uses: its schemas and tables start at 1, and its system tables go up
   * to 2^48 - 1. Arrowraft's table ids start above this value, so that TiDB and Arrowraft tables
   * can share a cluster.
   */
  public static final long TIDB_IDS_MAX = (1L << 48) - 1;

  /** Allocates a table id in {@code transaction}. */
  public static CompletableFuture<Long> takeTableId(OptimisticTransaction transaction) {
    return take(transaction, MetaKeys.tableIds(), 1, TIDB_IDS_MAX);
  }

  /** Allocates {@code count} consecutive values in {@code transaction} and returns the first. */
  public static CompletableFuture<Long> take(
      OptimisticTransaction transaction, Bytes key, long count) {
    return take(transaction, key, count, 0);
  }

  /**
   * Same as {@link #take(OptimisticTransaction, Bytes, long)}, but allocates only values above
   * {@code used}.
   *
   * @param used the highest value that must not be allocated
   */
  public static CompletableFuture<Long> take(
      OptimisticTransaction transaction, Bytes key, long count, long used) {
    return transaction
        .get(key)
        .thenApply(
            stored -> {
              long last = Math.max(used, stored.map(value -> decode(key, value)).orElse(0L));
              transaction.put(key, encode(last + count));
              return last + 1;
            })
        .thenCompose(first -> requireRepaired(transaction).thenApply(repaired -> first));
  }

  /** Fails if a counter that the transaction has read may have been reverted by unsafe recovery. */
  private static CompletableFuture<Void> requireRepaired(OptimisticTransaction transaction) {
    return transaction
        .lastRecovery(MetaKeys.issuedIds())
        .thenCompose(recovery -> requireRepaired(transaction, recovery, "allocate an id"));
  }

  /**
   * Fails unless a snapshot contains the repair of a recovery.
   *
   * @param recovery the last recovery of {@link MetaKeys#issuedIds}, or zero
   * @param action what the caller cannot do otherwise, for the message
   */
  public static CompletableFuture<Void> requireRepaired(
      TransactionalReader reader, Timestamp recovery, String action) {
    return isRepaired(reader, recovery)
        .thenAccept(
            repaired -> {
              if (!repaired) {
                throw new InvalidRequestException(
                    ErrorCode.RECOVERY_INCOMPLETE,
                    "Cannot %s: the unsafe recovery at %s may have reverted the catalog's counters, and `arrowraft recover stores` has not repaired them yet."
                        .formatted(action, Timestamps.describe(recovery.value())));
              }
            });
  }

  /** Returns whether a snapshot contains the repair of a recovery, or the recovery is zero. */
  public static CompletableFuture<Boolean> isRepaired(
      TransactionalReader reader, Timestamp recovery) {
    return recovery.value() == 0
        ? CompletableFuture.completedFuture(true)
        : last(reader, MetaKeys.repairedRecovery())
            .thenApply(repaired -> repaired >= recovery.value());
  }

  /**
   * Advances the counter in {@code transaction} so that it allocates no value up to {@code used}.
   *
   * @return the last value that the counter considers allocated
   */
  public static CompletableFuture<Long> skip(
      OptimisticTransaction transaction, Bytes key, long used) {
    return transaction
        .get(key)
        .thenApply(
            stored -> {
              long last = stored.map(value -> decode(key, value)).orElse(0L);
              if (last < used) {
                transaction.put(key, encode(used));
              }
              return Math.max(last, used);
            });
  }

  /** Returns the last allocated value, or 0 if none has been allocated. */
  public static CompletableFuture<Long> last(TransactionalReader reader, Bytes key) {
    return reader.get(key).thenApply(stored -> stored.map(value -> decode(key, value)).orElse(0L));
  }

  private static Bytes encode(long last) {
    return Bytes.wrap(ByteBuffer.allocate(LENGTH).put(VERSION).putLong(last).array());
  }

  /** Returns the last allocated value of a stored counter. */
  public static long decode(Bytes key, Bytes value) {
    if (value.length() != LENGTH || value.at(0) != VERSION) {
      throw new InvalidRequestException(
          ErrorCode.CORRUPT_DATA, "The counter at " + key + " is corrupt: " + value);
    }
    return ByteBuffer.wrap(value.unsafeArray()).getLong(1);
  }
}
