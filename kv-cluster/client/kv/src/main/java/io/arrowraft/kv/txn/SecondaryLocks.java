package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.BatchShape;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionBatch;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.CheckSecondaryLocksRequest;
import io.arrowraft.proto.kvrpcpb.CheckSecondaryLocksResponse;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Determines the outcome of an async commit whose client has failed. The transaction has committed
 * if all its secondary keys are locked or if any of them is committed. The check also prevents
 * missing secondaries from being prewritten later. Confined to the client's event loop.
 */
final class SecondaryLocks {
  private final RegionCalls calls;
  private final LockInfo primary;
  private boolean missing;
  private boolean ordinary;
  private long committedTs;
  private long minCommitTs;

  /** Creates a check for the transaction that owns the given primary lock. */
  SecondaryLocks(RegionCalls calls, LockInfo primary) {
    this.calls = calls;
    this.primary = primary;
    this.minCommitTs = primary.getMinCommitTs();
  }

  /**
   * Returns the transaction's outcome. Returns empty if the transaction fell back to two-phase
   * commit, in which case its primary key decides the outcome.
   */
  CompletableFuture<Optional<TransactionStatus.Final>> checkOutcome(Backoff backoff) {
    List<Bytes> keys =
        List.copyOf(new TreeSet<>(primary.getSecondariesList().stream().map(Wire::of).toList()));
    BatchShape<Bytes> shape =
        new BatchShape<>(
            KeySpace.TRANSACTIONAL,
            Function.identity(),
            Bytes::length,
            calls.options().limits().batchBytesMax(),
            calls.options().limits().batchKeysMax());
    return calls.forEachRegion(keys, shape, this::check, backoff).thenApply(all -> verdict());
  }

  private CompletableFuture<List<Bytes>> check(RegionBatch<Bytes> batch, Backoff backoff) {
    return calls
        .send(
            batch.region(),
            TxnRequests.checkSecondaries(
                context ->
                    CheckSecondaryLocksRequest.newBuilder()
                        .setContext(context)
                        .setStartVersion(primary.getLockVersion())
                        .addAllKeys(batch.items().stream().map(Wire::of).toList())
                        .build()),
            backoff)
        .thenApply(
            outcome -> {
              if (outcome instanceof RegionOutcome.Success<CheckSecondaryLocksResponse> success) {
                take(batch.items().size(), success.response());
                return List.of();
              }
              return batch.items();
            });
  }

  private void take(int requested, CheckSecondaryLocksResponse response) {
    if (response.hasError()) {
      throw KeyErrors.failure(response.getError(), primary.getLockVersion());
    }
    if (response.getLocksCount() < requested) {
      missing = true;
      committedTs = Math.max(committedTs, response.getCommitTs());
    }
    for (LockInfo lock : response.getLocksList()) {
      ordinary |= !lock.getUseAsyncCommit();
      minCommitTs = Math.max(minCommitTs, lock.getMinCommitTs());
    }
  }

  private Optional<TransactionStatus.Final> verdict() {
    if (missing) {
      return Optional.of(
          committedTs > 0
              ? new TransactionStatus.Committed(committedTs)
              : new TransactionStatus.RolledBack());
    }
    return ordinary ? Optional.empty() : Optional.of(new TransactionStatus.Committed(minCommitTs));
  }
}
