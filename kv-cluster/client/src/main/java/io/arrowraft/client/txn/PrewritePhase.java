package io.arrowraft.client.txn;

import io.arrowraft.client.region.BatchShape;
import io.arrowraft.client.region.KeySpace;
import io.arrowraft.client.region.RegionBatch;
import io.arrowraft.client.region.RegionCalls;
import io.arrowraft.client.region.RegionOutcome;
import io.arrowraft.client.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The first phase of a commit, for all mutations or for a share of them: locks their keys region by
 * region, and ends or waits for the transactions that it meets. Confined to the client's loop.
 */
record PrewritePhase(
    RegionCalls calls, LockResolver resolver, CommitShape shape, long startTs, Requests requests) {

  /** How the keys are locked. */
  interface Requests {
    /**
     * One attempt at the keys of one region.
     *
     * @return errors of keys; if there are none, all are locked
     */
    CompletableFuture<RegionOutcome<List<KeyError>>> send(
        RegionBatch<Mutation> batch, Backoff backoff);

    /** Told of a batch that was not, or not wholly, locked. */
    default void unanswered(RegionBatch<Mutation> batch, Backoff attempts) {
      // Whoever decides by the primary's commit alone need not know.
    }

    /**
     * Whether the transaction fails at once when it meets one that began later.
     *
     * @param attempts at these keys so far
     */
    default boolean givesWay(Backoff attempts) {
      return true;
    }
  }

  /**
   * @param mutations in key order
   */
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
                outcome instanceof RegionOutcome.Answer<List<KeyError>> answer
                    ? answered(batch, answer.response(), backoff)
                    : CompletableFuture.completedFuture(batch.items()))
        .whenComplete(
            (left, failure) -> {
              if (failure != null || !left.isEmpty()) {
                requests.unanswered(batch, backoff);
              }
            });
  }

  private CompletableFuture<List<Mutation>> answered(
      RegionBatch<Mutation> batch, List<KeyError> errors, Backoff backoff) {
    if (errors.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    List<LockInfo> locks = new ArrayList<>();
    for (KeyError error : errors) {
      if (!error.hasLocked()) {
        return CompletableFuture.failedFuture(KeyErrors.failure(error, startTs));
      }
      if (isLostTo(error.getLocked(), backoff)) {
        return CompletableFuture.failedFuture(KeyErrors.lostTo(error.getLocked(), startTs));
      }
      locks.add(error.getLocked());
    }
    return resolver.clearForWrite(locks, backoff).thenCompose(cleared -> lock(batch, backoff));
  }

  /**
   * Whoever began later will commit later, and this transaction then fails for a conflict. To wait
   * for that is of no use, and worse: the other one may be waiting for a key that is locked here.
   * As it is, only the younger waits for the older, and nobody in a circle.
   */
  private boolean isLostTo(LockInfo lock, Backoff attempts) {
    return Long.compareUnsigned(lock.getLockVersion(), startTs) > 0 && requests.givesWay(attempts);
  }
}
