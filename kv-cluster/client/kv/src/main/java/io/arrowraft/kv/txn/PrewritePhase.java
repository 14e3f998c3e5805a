package io.arrowraft.kv.txn;

import io.arrowraft.kv.region.BatchShape;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionBatch;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The first phase of a commit, for all of a transaction's mutations or a subset. Locks the keys
 * region by region, and resolves or waits for the conflicting locks that it encounters. Confined to
 * the client's event loop.
 */
record PrewritePhase(
    RegionCalls calls,
    LockResolver resolver,
    CommitBatchLimits shape,
    long startTs,
    Requests requests) {

  /** Strategy for sending the requests that lock the keys. */
  interface Requests {
    /**
     * Makes one attempt to lock a batch of keys in one region.
     *
     * @return the key errors; if there are none, all keys are locked
     */
    CompletableFuture<RegionOutcome<List<KeyError>>> send(
        RegionBatch<Mutation> batch, Backoff backoff);

    default boolean isPessimistic() {
      return false;
    }

    /** Called when a batch was not confirmed as fully locked. */
    default void onUnconfirmed(RegionBatch<Mutation> batch, Backoff attempts) {
      // Nothing to do by default: an unconfirmed prewrite matters only for one-phase and async
      // commit.
    }

    /** Returns whether {@link #abortsOnNewerLock} also applies to older transactions. */
    default boolean abortsOnOlderLock() {
      return false;
    }

    /**
     * Returns whether the transaction fails immediately when it encounters the lock of a newer
     * transaction.
     *
     * @param attempts retry state of the attempts on these keys so far
     */
    default boolean abortsOnNewerLock(Backoff attempts) {
      return true;
    }
  }

  /** Prewrites mutations, which must be in key order. */
  CompletableFuture<Void> run(List<Mutation> mutations, Backoff backoff) {
    BatchShape<Mutation> batches =
        new BatchShape<>(
            KeySpace.TRANSACTIONAL,
            Mutation::key,
            Mutation::bytes,
            shape.batchBytesMax(),
            shape.batchKeysMax());
    return calls.forEachRegion(mutations, batches, this::lock, backoff.forkThrottled());
  }

  private CompletableFuture<List<Mutation>> lock(RegionBatch<Mutation> batch, Backoff backoff) {
    return requests
        .send(batch, backoff)
        .thenCompose(
            outcome ->
                outcome instanceof RegionOutcome.Success<List<KeyError>> success
                    ? onResponse(batch, success.response(), backoff)
                    : CompletableFuture.completedFuture(batch.items()))
        .whenComplete(
            (left, failure) -> {
              if (failure != null || !left.isEmpty()) {
                requests.onUnconfirmed(batch, backoff);
              }
            });
  }

  private CompletableFuture<List<Mutation>> onResponse(
      RegionBatch<Mutation> batch, List<KeyError> errors, Backoff backoff) {
    if (errors.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    List<LockInfo> locks = new ArrayList<>();
    for (KeyError error : errors) {
      if (!error.hasLocked()) {
        return CompletableFuture.failedFuture(KeyErrors.failure(error, startTs));
      }
      if (shouldAbortOn(error.getLocked(), backoff)) {
        return CompletableFuture.failedFuture(KeyErrors.conflictWith(error.getLocked(), startTs));
      }
      locks.add(error.getLocked());
    }
    CompletableFuture<Void> cleared =
        requests.isPessimistic()
            ? resolver.clearForPessimisticPrewrite(locks, backoff)
            : resolver.clearForWrite(locks, backoff);
    return cleared.thenCompose(done -> lock(batch, backoff));
  }

  /**
   * Returns whether to abort instead of waiting for a lock. If the lock's owner started later, its
   * commit would cause a write conflict for this transaction, so waiting is pointless. It could
   * also deadlock, because the owner may be waiting for a key that this transaction has locked.
   * Since only newer transactions wait for older ones, no wait-for cycle can form.
   */
  private boolean shouldAbortOn(LockInfo lock, Backoff attempts) {
    return (Long.compareUnsigned(lock.getLockVersion(), startTs) > 0
            || requests.abortsOnOlderLock())
        && requests.abortsOnNewerLock(attempts);
  }
}
