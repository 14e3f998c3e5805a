package io.arrowraft.rows;

import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.function.stored.WriteContext;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.TableSchema;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Allocates the hidden row ids or generated primary keys of one table. Ids are reserved from the
 * table's counter in batches, each in a separate transaction. Reserved ids that the client does not
 * use are never reused.
 */
public final class RowIds {
  private static final long BATCH = 10_000;

  private final Transactions transactions;
  private final Bytes counter;
  private CompletableFuture<Void> lastTake = CompletableFuture.completedFuture(null);
  private long batchStart;
  private long next;
  private long left;

  /**
   * The highest id specified explicitly by the user. Ids up to this value are no longer allocated.
   */
  private long maxExplicitId;

  /** The highest value that the shared counter is known to have passed. */
  private long knownCounter;

  /** The newest schema version that a writer has used, or 0. */
  private long schemaVersion;

  /** The start of the transaction that reserved the current batch. */
  private Timestamp reservedAt = Timestamp.ZERO;

  private RandomGenerator highBits;
  private RandomGenerator lowBits;

  RowIds(Transactions transactions, long tableId) {
    this.transactions = transactions;
    this.counter = MetaKeys.rowIds(tableId);
  }

  /**
   * Returns this allocator for a writer of the given schema version. An unsafe recovery may have
   * lost the reservation of the current batch. {@code CounterRepair} therefore changes the version,
   * and a batch is used with a new version only if it was reserved after the last recovery.
   */
  synchronized RowIds forVersion(TableSchema table) {
    long version = table.schemaVersion();
    if (version > schemaVersion) {
      startingAsIn(table);
    }
    if (schemaVersion != 0 && version > schemaVersion) {
      verified();
    }
    schemaVersion = Math.max(schemaVersion, version);
    return this;
  }

  /** Returns this allocator, which from now on respects a table's {@link AutoId#FIRST_NUMBER}. */
  public synchronized RowIds startingAsIn(TableSchema table) {
    String first = table.properties().getOrDefault(AutoId.FIRST_NUMBER, "");
    if (first.matches("[0-9]{1,18}")) {
      maxExplicitId = Math.max(maxExplicitId, Long.parseLong(first) - 1);
    }
    return this;
  }

  /**
   * Returns an id above all that were allocated. It is the next one unless another client has
   * reserved a batch after this one.
   */
  CompletableFuture<Long> peek() {
    return transactions
        .timestamp()
        .thenCompose(now -> MetaCounter.last(transactions.snapshotAt(now), counter))
        .thenApply(this::nextAfter);
  }

  private synchronized long nextAfter(long lastReserved) {
    long used = left > 0 && lastReserved == next + left - 1 ? next - 1 : lastReserved;
    return Math.min(Math.max(used, maxExplicitId), Long.MAX_VALUE - 1) + 1;
  }

  /** Returns this allocator, which checks for a recovery before it uses its current batch again. */
  public synchronized RowIds verified() {
    knownCounter = 0;
    lastTake = lastTake.handle((before, failure) -> null).thenCompose(turn -> verifyBatch());
    return this;
  }

  private synchronized CompletableFuture<Void> verifyBatch() {
    if (left == 0) {
      return CompletableFuture.completedFuture(null);
    }
    return transactions
        .lastRecovery(MetaKeys.issuedIds())
        // Discarding a valid batch only skips ids.
        .exceptionally(unknown -> Timestamp.MAX)
        .thenAccept(this::discardBatchBefore);
  }

  private synchronized void discardBatchBefore(Timestamp recovery) {
    if (recovery.isAfter(reservedAt)) {
      left = 0;
    }
  }

  /** Returns the inputs of the default expressions for a write that started at a timestamp. */
  public WriteContext contextAt(Timestamp start) {
    return new WriteContext(Instant.ofEpochMilli(start.physicalMillis()), () -> uuid(start));
  }

  /** Returns a version 4 UUID. Each half has its own generator, because a seed has only 64 bits. */
  private synchronized UUID uuid(Timestamp start) {
    if (highBits == null) {
      highBits = transactions.randomGenerator("uuid-high-" + counter + start.value());
      lowBits = transactions.randomGenerator("uuid-low-" + counter + start.value());
    }
    return new UUID(
        (highBits.nextLong() & ~0xF000L) | 0x4000L, (lowBits.nextLong() >>> 2) | Long.MIN_VALUE);
  }

  /** Allocates {@code count} consecutive ids and returns the first. */
  public CompletableFuture<Long> take(int count) {
    return take(count, BATCH);
  }

  /** Same as {@link #take(int)}, but reserves no ids in advance. */
  CompletableFuture<Long> takeExactly(int count) {
    return take(count, count);
  }

  private synchronized CompletableFuture<Long> take(int count, long batch) {
    // Serialize allocations, so that callers wait for a pending batch instead of reserving another.
    CompletableFuture<Long> first =
        lastTake.handle((before, failure) -> null).thenCompose(turn -> takeInTurn(count, batch));
    lastTake = first.thenApply(taken -> null);
    return first;
  }

  private synchronized CompletableFuture<Long> takeInTurn(int count, long batch) {
    skipExplicitIds();
    if (left >= count) {
      long first = next;
      next += count;
      left -= count;
      return CompletableFuture.completedFuture(first);
    }
    long size = Math.max(batch, count);
    long used = maxExplicitId;
    return transactions
        .retrying(
            transaction ->
                MetaCounter.take(transaction, counter, size, used)
                    .thenApply(first -> new Reservation(first, size, transaction.timestamp())))
        .thenCompose(
            reserved -> {
              refill(reserved);
              return takeInTurn(count, batch);
            });
  }

  private void skipExplicitIds() {
    if (left > 0 && maxExplicitId >= next) {
      long past = Math.min(maxExplicitId - next + 1, left);
      next += past;
      left -= past;
    }
  }

  /**
   * Ensures that no id up to the user-specified {@code id} is allocated from now on. This applies
   * to this client immediately, and to other clients once they have used up their reserved batches.
   */
  public synchronized CompletableFuture<Void> skip(long id) {
    // Recording the id also excludes it from a batch of ids that is still being reserved.
    maxExplicitId = Math.max(maxExplicitId, id);
    if (id <= knownCounter) {
      return CompletableFuture.completedFuture(null);
    }
    return transactions
        .retrying(transaction -> MetaCounter.skip(transaction, counter, id))
        .thenAccept(this::observeCounter);
  }

  /** Discards the rest of the reserved batch, unless it is newer than the batch of {@code id}. */
  synchronized void abandonBatchOf(long id) {
    if (id >= batchStart) {
      left = 0;
    }
  }

  private synchronized void observeCounter(long last) {
    knownCounter = Math.max(knownCounter, last);
  }

  private record Reservation(long first, long count, Timestamp at) {}

  private synchronized void refill(Reservation reserved) {
    batchStart = reserved.first();
    next = reserved.first();
    left = reserved.count();
    reservedAt = reserved.at();
    observeCounter(next + left - 1);
  }
}
