package io.arrowraft.kv.txn;

import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.BatchShape;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionBatch;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.kvrpcpb.ResolveLockResponse;
import io.arrowraft.runtime.Async;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits or rolls back encountered locks that belong to one transaction with a known outcome.
 * Confined to the client's event loop.
 */
final class LockCleanup {
  /**
   * Minimum number of keys in a transaction for which one request resolves all its locks in a
   * region, instead of only the locks encountered.
   */
  private static final long WHOLE_REGION_KEYS = 16;

  /**
   * Maximum number of regions cleaned in the background. Further locks are left for later
   * transactions to resolve.
   */
  private static final int BACKGROUND_REGIONS_MAX = 64;

  private static final Logger LOG = LoggerFactory.getLogger(LockCleanup.class);

  private record InRegion(long startTs, long regionId) {}

  private final RegionCalls calls;
  private final Set<InRegion> inBackground = new HashSet<>();

  LockCleanup(RegionCalls calls) {
    this.calls = calls;
  }

  /** Resolves the locks. The future completes when they have been removed. */
  CompletableFuture<Void> now(
      List<LockInfo> locks, TransactionStatus.Final outcomeStatus, Backoff backoff) {
    return byRegion(locks, (batch, branch) -> resolve(batch, outcomeStatus, branch), backoff);
  }

  /**
   * Resolves the locks in the background. If this fails, the next transaction that encounters them
   * resolves them.
   */
  void later(List<LockInfo> locks, TransactionStatus.Final outcomeStatus) {
    calls
        .background(
            backoff ->
                byRegion(locks, (batch, branch) -> once(batch, outcomeStatus, branch), backoff))
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                LOG.debug(
                    "Failed to resolve locks in the background, leaving them for other"
                        + " transactions: transaction={}",
                    locks.get(0).getLockVersion(),
                    Async.cause(failure));
              }
            });
  }

  private CompletableFuture<List<LockInfo>> once(
      RegionBatch<LockInfo> batch, TransactionStatus.Final outcomeStatus, Backoff backoff) {
    InRegion work = new InRegion(batch.items().get(0).getLockVersion(), batch.region().id());
    if (inBackground.size() >= BACKGROUND_REGIONS_MAX || !inBackground.add(work)) {
      return CompletableFuture.completedFuture(List.of());
    }
    return resolve(batch, outcomeStatus, backoff)
        .whenComplete((left, failure) -> inBackground.remove(work));
  }

  private CompletableFuture<Void> byRegion(
      List<LockInfo> locks,
      BiFunction<RegionBatch<LockInfo>, Backoff, CompletableFuture<List<LockInfo>>> action,
      Backoff backoff) {
    List<LockInfo> ordered =
        locks.stream().sorted(Comparator.comparing(lock -> Wire.of(lock.getKey()))).toList();
    BatchShape<LockInfo> shape =
        new BatchShape<>(
            KeySpace.TRANSACTIONAL,
            lock -> Wire.of(lock.getKey()),
            lock -> lock.getKey().size(),
            calls.options().limits().batchBytesMax(),
            calls.options().limits().batchKeysMax());
    return calls.forEachRegion(ordered, shape, action::apply, backoff);
  }

  private CompletableFuture<List<LockInfo>> resolve(
      RegionBatch<LockInfo> batch, TransactionStatus.Final outcomeStatus, Backoff backoff) {
    LockInfo first = batch.items().get(0);
    boolean wholeRegion = first.getTxnSize() >= WHOLE_REGION_KEYS;
    return calls
        .send(
            batch.region(),
            TxnRequests.resolveLock(
                context -> {
                  ResolveLockRequest.Builder request =
                      ResolveLockRequest.newBuilder()
                          .setContext(context)
                          .setStartVersion(first.getLockVersion())
                          .setCommitVersion(outcomeStatus.commitVersion());
                  if (!wholeRegion) {
                    batch.items().forEach(lock -> request.addKeys(lock.getKey()));
                  }
                  return request.build();
                }),
            backoff)
        .thenApply(
            outcome -> {
              if (outcome instanceof RegionOutcome.Success<ResolveLockResponse> success) {
                if (success.response().hasError()) {
                  throw KeyErrors.failure(success.response().getError(), first.getLockVersion());
                }
                return List.of();
              }
              return batch.items();
            });
  }
}
