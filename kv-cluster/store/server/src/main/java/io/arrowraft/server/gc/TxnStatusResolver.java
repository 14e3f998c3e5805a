package io.arrowraft.server.gc;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.kvrpcpb.CheckSecondaryLocksResponse;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockedKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Determines the status of transactions and rolls back abandoned ones. */
final class TxnStatusResolver {
  private static final Logger LOG = LoggerFactory.getLogger(TxnStatusResolver.class);

  private final StoreCalls calls;

  TxnStatusResolver(StoreCalls calls) {
    this.calls = calls;
  }

  /**
   * Determines the status of the transaction that owns a lock.
   *
   * @param target a live transaction is prevented from committing at or before this timestamp
   * @param endBefore transactions that started before this timestamp are treated as expired
   */
  CompletionStage<ResolvedStatus> of(LockedKey locked, long target, long endBefore) {
    boolean ends = Timestamps.isAfter(endBefore, locked.lock().startTs());
    return calls
        .now()
        .thenApply(now -> ends ? Timestamps.MAX : now)
        .thenCompose(
            now ->
                checkPrimary(locked, target, now, false)
                    .thenCompose(response -> resolveStatus(locked, target, now, response)));
  }

  private CompletionStage<CheckTxnStatusResponse> checkPrimary(
      LockedKey locked, long target, long now, boolean forceSyncCommit) {
    Lock lock = locked.lock();
    return calls.status(
        CheckTxnStatusRequest.newBuilder()
            .setPrimaryKey(StoreCalls.wire(lock.primary()))
            .setLockTs(lock.startTs())
            .setCallerStartTs(target)
            .setCurrentTs(now)
            // Roll back a missing primary lock only once this lock has expired. Until then, the
            // primary may not have been written yet.
            .setRollbackIfNotExist(lock.isExpiredAt(now))
            .setVerifyIsPrimary(true)
            .setResolvingPessimisticLock(lock.isPessimistic())
            .setForceSyncCommit(forceSyncCommit));
  }

  private CompletionStage<ResolvedStatus> resolveStatus(
      LockedKey locked, long target, long now, CheckTxnStatusResponse response) {
    LockInfo primary = response.getLockInfo();
    boolean asynchronous =
        !response.hasError() && response.getCommitVersion() == 0 && primary.getUseAsyncCommit();
    if (!asynchronous || !isExpired(primary, now)) {
      return CompletableFuture.completedFuture(statusOf(locked, response));
    }
    // Rule 39: an async-commit transaction may have committed; only its secondaries determine that.
    return calls
        .secondaries(primary.getSecondariesList(), primary.getLockVersion())
        .thenCompose(
            responses -> {
              Optional<ResolvedStatus> known = statusOfSecondaries(primary, responses);
              return known.isPresent()
                  ? CompletableFuture.completedFuture(known.get())
                  : checkPrimary(locked, target, now, true)
                      .thenApply(forced -> statusOf(locked, forced));
            });
  }

  private static boolean isExpired(LockInfo lock, long now) {
    return Timestamps.isExpired(lock.getLockVersion(), lock.getLockTtl(), now);
  }

  private static ResolvedStatus statusOf(LockedKey locked, CheckTxnStatusResponse response) {
    if (response.hasError()) {
      return statusOfError(locked, response.getError());
    }
    if (response.getCommitVersion() != 0) {
      return new ResolvedStatus.Committed(response.getCommitVersion());
    }
    if (response.getLockTtl() != 0 || response.hasLockInfo()) {
      return new ResolvedStatus.Alive();
    }
    return switch (response.getAction()) {
      case NoAction, TTLExpireRollback, LockNotExistRollback -> new ResolvedStatus.RolledBack();
      case TTLExpirePessimisticRollback, LockNotExistDoNothing -> new ResolvedStatus.Unlocked();
      case MinCommitTSPushed, UNRECOGNIZED -> new ResolvedStatus.Alive();
    };
  }

  private static ResolvedStatus statusOfError(LockedKey locked, KeyError error) {
    if (error.hasPrimaryMismatch() && locked.lock().isPessimistic()) {
      // Rule 46: the transaction has since chosen a different primary, so this lock is stale.
      return new ResolvedStatus.Unlocked();
    }
    if (!error.hasTxnNotFound()) {
      LOG.warn(
          "Failed to check the primary of an old lock: key={}, startTs={}, error={}",
          locked.key(),
          Long.toUnsignedString(locked.lock().startTs()),
          error);
    }
    return new ResolvedStatus.Alive();
  }

  /**
   * Derives the status of an async-commit transaction from its secondary locks. Returns empty if
   * the transaction fell back to two-phase commit, in which case the primary lock determines the
   * status.
   */
  private static Optional<ResolvedStatus> statusOfSecondaries(
      LockInfo primary, List<CheckSecondaryLocksResponse> responses) {
    int locked = 0;
    long committedTs = 0;
    long minCommitTs = primary.getMinCommitTs();
    boolean ordinary = false;
    for (CheckSecondaryLocksResponse response : responses) {
      if (response.hasError()) {
        return Optional.of(new ResolvedStatus.Alive());
      }
      locked += response.getLocksCount();
      committedTs = Timestamps.max(committedTs, response.getCommitTs());
      for (LockInfo lock : response.getLocksList()) {
        ordinary |= !lock.getUseAsyncCommit();
        minCommitTs = Timestamps.max(minCommitTs, lock.getMinCommitTs());
      }
    }
    if (locked < primary.getSecondariesList().stream().distinct().count()) {
      return Optional.of(
          committedTs != 0
              ? new ResolvedStatus.Committed(committedTs)
              : new ResolvedStatus.RolledBack());
    }
    return ordinary ? Optional.empty() : Optional.of(new ResolvedStatus.Committed(minCommitTs));
  }
}
