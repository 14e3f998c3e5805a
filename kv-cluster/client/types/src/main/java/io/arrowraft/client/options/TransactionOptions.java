package io.arrowraft.client.options;

import java.time.Duration;
import java.util.Optional;

/**
 * The kind and the settings of a transaction.
 *
 * @param isPessimistic whether keys are locked as they are written, instead of at the commit
 * @param isReadCommitted whether each statement reads the latest committed data, instead of the
 *     snapshot at the transaction's start; requires a pessimistic transaction
 * @param lockTimeout how long a pessimistic transaction waits for a lock; empty for the client's
 *     operation timeout
 */
public record TransactionOptions(
    boolean isPessimistic, boolean isReadCommitted, Optional<Duration> lockTimeout) {
  /** Validates the options. */
  public TransactionOptions {
    lockTimeout.ifPresent(LockWaitPolicy::waitAtMost);
    if (isReadCommitted && !isPessimistic) {
      throw new IllegalArgumentException(
          "READ COMMITTED requires a pessimistic transaction. Use TransactionOptions.readCommitted().");
    }
    if (lockTimeout.isPresent() && !isPessimistic) {
      throw new IllegalArgumentException(
          "An optimistic transaction has no lock timeout. Use TransactionOptions.pessimistic().");
    }
  }

  /**
   * Returns options for a transaction that buffers its writes and detects conflicts at its commit.
   * This is the faster kind when conflicts are rare.
   */
  public static TransactionOptions optimistic() {
    return new TransactionOptions(false, false, Optional.empty());
  }

  /**
   * Returns options for a transaction that locks each row as it writes it, and waits for other lock
   * holders. This is the better kind when many transactions write the same rows.
   */
  public static TransactionOptions pessimistic() {
    return new TransactionOptions(true, false, Optional.empty());
  }

  /**
   * Returns options for a pessimistic transaction with the isolation level READ COMMITTED. Each
   * read, and each call of {@code Transaction.statement}, sees all commits that were acknowledged
   * before it began.
   */
  public static TransactionOptions readCommitted() {
    return new TransactionOptions(true, true, Optional.empty());
  }

  /** Returns a copy with the given lock timeout, from zero to 24 hours. */
  public TransactionOptions withLockTimeout(Duration timeout) {
    return new TransactionOptions(isPessimistic, isReadCommitted, Optional.of(timeout));
  }
}
