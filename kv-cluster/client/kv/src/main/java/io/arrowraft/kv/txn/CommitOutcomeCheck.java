package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Determines the outcome of one of this client's transactions after a lost response, by checking
 * its primary key.
 *
 * @param primary the key whose commit decides the outcome
 */
record CommitOutcomeCheck(RegionCalls calls, LockResolver resolver, Bytes primary, long startTs) {

  /**
   * Determines the outcome, and rolls the transaction back if it has not committed. Any of its
   * requests still in flight are then rejected.
   *
   * @return the commit timestamp, or empty if the transaction was rolled back. Fails with {@link
   *     OutcomeUnknownException} if garbage collection may have removed the commit record
   */
  CompletableFuture<Optional<Long>> resolve(Backoff backoff) {
    return resolver
        .statusOrRollBack(primary, startTs, backoff)
        .thenCompose(
            status -> {
              if (status instanceof TransactionStatus.Committed committed) {
                return CompletableFuture.completedFuture(Optional.of(committed.commitVersion()));
              }
              return status instanceof TransactionStatus.RolledBack
                  ? confirmRollback(backoff)
                  : backoff
                      .pause(BackoffKind.LOCK, "transaction " + startTs + " still has live locks")
                      .thenCompose(paused -> resolve(backoff));
            });
  }

  /**
   * Reports the transaction as rolled back, but fails with an unknown outcome if the GC safe point
   * has reached its start timestamp. Garbage collection leaves no record of a committed delete, so
   * such a commit would look like a rollback.
   */
  private CompletableFuture<Optional<Long>> confirmRollback(Backoff backoff) {
    return calls
        .safePoint(backoff)
        .thenApply(
            safePoint -> {
              if (Long.compareUnsigned(safePoint.value(), startTs) >= 0) {
                throw new OutcomeUnknownException(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "The outcome of transaction "
                        + startTs
                        + " is unknown because garbage collection may have removed its commit"
                        + " record");
              }
              return Optional.empty();
            });
  }

  /**
   * Returns the commit timestamp if the transaction has already committed. Otherwise returns empty,
   * without rolling the transaction back.
   */
  CompletableFuture<Optional<Long>> committedBefore(Backoff backoff) {
    return resolver
        .statusOf(primary, startTs, backoff)
        .thenApply(
            status ->
                status instanceof TransactionStatus.Committed committed
                    ? Optional.of(committed.commitVersion())
                    : Optional.empty());
  }
}
