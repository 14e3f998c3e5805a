package io.arrowraft.kv.bulk;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.Transactions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Intent log of the data that writers are about to send to a {@link StagedRange}. The log is stored
 * inside the range, so deleting an abandoned range also deletes its log.
 *
 * <p>A writer adds its entry and then checks that the log is open. The process that seals the range
 * closes the log and then reads it. This order guarantees that the sealing process sees an entry
 * for everything that is ever sent.
 *
 * @param prefix prefix of the log's keys
 */
record RunLog(Transactions transactions, Bytes prefix) {
  private static final int PAGE = 1000;
  private static final byte VERSION = 1;

  /**
   * A log entry, which describes a part of a run (a sorted set of pairs) that is sent as one SST
   * file or one transaction.
   *
   * @param run the start timestamp of the run's versions
   * @param part distinguishes the entries of one run
   * @param ingested true if the part is a file for one region, false if it is a transaction
   */
  record Entry(long run, int part, boolean ingested, Bytes first, Bytes last) {
    private Bytes encode() {
      return Bytes.wrap(
          ByteBuffer.allocate(2 + Long.BYTES + 2 * Integer.BYTES + first.length() + last.length())
              .put(VERSION)
              .putLong(run)
              .putInt(part)
              .put((byte) (ingested ? 1 : 0))
              .putInt(first.length())
              .put(first.unsafeArray())
              .put(last.unsafeArray())
              .array());
    }

    private static Entry decode(KeyValue stored) {
      ByteBuffer in = ByteBuffer.wrap(stored.value().unsafeArray());
      if (!in.hasRemaining() || in.get() != VERSION) {
        throw new InvalidRequestException(
            ErrorCode.CORRUPT_DATA,
            "The import log has a corrupt entry at key " + stored.key() + ": " + stored.value());
      }
      return new Entry(
          in.getLong(),
          in.getInt(),
          in.get() == 1,
          take(in, in.getInt()),
          take(in, in.remaining()));
    }

    private static Bytes take(ByteBuffer in, int length) {
      byte[] bytes = new byte[length];
      in.get(bytes);
      return Bytes.wrap(bytes);
    }
  }

  /** Opens the log. The log is open while the key equal to the prefix has a value. */
  CompletableFuture<Void> open(Bytes description) {
    return write(transaction -> transaction.put(prefix, description));
  }

  /**
   * Adds an entry to the log, and fails if the log is closed. The pairs that the entry describes
   * may be sent only if the returned future succeeds.
   */
  CompletableFuture<Void> announce(Entry entry) {
    Bytes key = key(entry.run(), entry.part());
    return write(transaction -> transaction.put(key, entry.encode()))
        .thenCompose(written -> transactions.timestamp())
        .thenCompose(now -> transactions.snapshotAt(now).get(prefix))
        .thenCompose(
            open ->
                open.isPresent()
                    ? CompletableFuture.completedFuture(null)
                    : write(transaction -> transaction.delete(key))
                        .thenRun(
                            () -> {
                              throw new InvalidRequestException(
                                  ErrorCode.TRANSACTION_FINISHED,
                                  "The import has finished and no longer accepts rows");
                            }));
  }

  /** Closes the log and returns all its entries, ordered by run. */
  CompletableFuture<List<Entry>> close() {
    return write(transaction -> transaction.delete(prefix))
        .thenCompose(closed -> transactions.timestamp())
        .thenCompose(now -> read(transactions.snapshotAt(now), prefix, new ArrayList<>()));
  }

  private CompletableFuture<List<Entry>> read(
      SnapshotReader snapshot, Bytes from, List<Entry> entries) {
    return snapshot
        .scan(from, KeyRange.prefixEnd(prefix.unsafeArray()), PAGE)
        .thenCompose(
            page -> {
              page.pairs().forEach(pair -> entries.add(Entry.decode(pair)));
              return page.continuation()
                  .map(next -> read(snapshot, next, entries))
                  .orElseGet(() -> CompletableFuture.completedFuture(entries));
            });
  }

  /**
   * Returns the fencing key that a run's transaction locks. {@link #remove} deletes this key, so
   * the transaction cannot commit afterwards.
   */
  Bytes fence(long run) {
    return key(run, -1);
  }

  /**
   * Removes log entries. When the future completes, the transactions that the entries describe have
   * either committed or can no longer commit.
   */
  CompletableFuture<Void> remove(List<Entry> entries) {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (int from = 0; from < entries.size(); from += PAGE) {
      List<Entry> some = entries.subList(from, Math.min(entries.size(), from + PAGE));
      done =
          done.thenCompose(
              before ->
                  write(
                      transaction -> {
                        for (Entry entry : some) {
                          transaction.delete(key(entry.run(), entry.part()));
                          transaction.delete(fence(entry.run()));
                        }
                      }));
    }
    return done;
  }

  private Bytes key(long run, int part) {
    return Bytes.wrap(
        ByteBuffer.allocate(prefix.length() + Long.BYTES + Integer.BYTES)
            .put(prefix.unsafeArray())
            .putLong(run)
            .putInt(part)
            .array());
  }

  /** Commits a write-only transaction. */
  CompletableFuture<Void> write(Consumer<OptimisticTransaction> writes) {
    return transactions.retrying(
        transaction -> {
          transaction.markAsBatchWrite();
          writes.accept(transaction);
          return CompletableFuture.completedFuture(null);
        });
  }
}
