package io.arrowraft.rows;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.WritableTransaction;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The loop of a locking read, such as {@code SELECT ... FOR UPDATE}, for SQL and the Java API.
 *
 * <p>A round reads the latest committed data without locks, and then {@linkplain #lock locks} the
 * rows that it has used. If one of them differs from what the round read, another transaction has
 * committed in between, and a new round starts. Rows stay locked across rounds and cannot differ a
 * second time, unless a store's crash has released the lock. That fails with {@link
 * ErrorCode#TRANSACTION_ABORTED}. Not thread-safe.
 */
public final class LockingRead {
  /** Same as the default of TiDB's {@code pessimistic-txn.max-retry-count}. */
  private static final int CONFLICTS_MAX = 256;

  private final WritableTransaction transaction;

  /** The round in which each row first differed. */
  private final Map<Bytes, Integer> changedInRound = new HashMap<>();

  private int conflicts;
  private boolean stale;

  public LockingRead(WritableTransaction transaction) {
    this.transaction = transaction;
  }

  /**
   * Repeats a round until it is not {@linkplain #isStale stale} and has a result. Fails with {@link
   * ErrorCode#LOCK_WAIT_TIMEOUT} after too many stale rounds. A round that completes at once is
   * repeated on the same thread.
   */
  public <T> CompletableFuture<T> run(Supplier<CompletableFuture<Optional<T>>> round) {
    while (true) {
      stale = false;
      CompletableFuture<Optional<T>> attempt = round.get().thenApply(this::unlessStale);
      if (!attempt.isDone() || attempt.isCompletedExceptionally() || attempt.join().isPresent()) {
        return attempt.thenCompose(
            result -> result.map(CompletableFuture::completedFuture).orElseGet(() -> run(round)));
      }
    }
  }

  private <T> Optional<T> unlessStale(Optional<T> result) {
    if (stale && ++conflicts == CONFLICTS_MAX) {
      throw new LockConflictException(
          ErrorCode.LOCK_WAIT_TIMEOUT,
          "Other transactions changed the selected rows during each of %d attempts to lock them. Retry the statement, or skip locked rows."
              .formatted(CONFLICTS_MAX));
    }
    return stale ? Optional.empty() : result;
  }

  /**
   * Locks rows, and returns the keys of the skipped rows.
   *
   * @param asRead the value that this round has read for each row key; null for a missing row
   */
  public CompletableFuture<Set<Bytes>> lock(
      TableHandle table, Map<Bytes, Bytes> asRead, LockWaitPolicy wait) {
    return table
        .lockRows(transaction, List.copyOf(asRead.keySet()), wait)
        .thenApply(
            current -> {
              Set<Bytes> skipped = new HashSet<>();
              asRead.forEach(
                  (key, value) -> {
                    if (wait.skipLocked() && !current.containsKey(key)) {
                      skipped.add(key);
                    } else if (!Objects.equals(value, current.get(key))) {
                      markAsChanged(key);
                    }
                  });
              return skipped;
            });
  }

  private void markAsChanged(Bytes key) {
    stale = true;
    if (changedInRound.computeIfAbsent(key, first -> conflicts) != conflicts) {
      throw new TransactionAbortedException(
          ErrorCode.TRANSACTION_ABORTED,
          "Another transaction changed a locked row after a store's failure had released the lock",
          key);
    }
  }

  /** Returns whether a row that this round has locked differs from what it read. */
  public boolean isStale() {
    return stale;
  }
}
