package io.arrowraft.client.txn;

import io.arrowraft.client.keyvalue.Wire;
import io.arrowraft.client.region.KeySpace;
import io.arrowraft.client.region.RegionCalls;
import io.arrowraft.client.retry.Backoff;
import io.arrowraft.client.retry.BackoffKind;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.kvrpcpb.Action;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.Op;
import io.micrometer.core.instrument.Counter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Clears locks that other transactions have left: asks their primary keys how they ended and ends
 * the locks likewise. A transaction whose lock has not expired is left alone, but a reader pushes
 * it past its own timestamp. Nor does a reader wait for the many locks of a large transaction that
 * has ended: it passes them, and they are cleared behind it. Confined to the client's loop.
 */
public final class LockResolver {
  /**
   * From so many keys on, to clear a transaction's locks takes longer than a reader should wait.
   */
  private static final long LARGE_TRANSACTION_KEYS = 1024;

  private final RegionCalls calls;
  private final LockCleanup cleanup;
  private final Map<Long, TransactionStatus.Final> ended;
  private final Counter resolved;

  public LockResolver(RegionCalls calls) {
    this.calls = calls;
    this.cleanup = new LockCleanup(calls);
    int most = calls.options().limits().statusesCachedMax();
    this.ended =
        new LinkedHashMap<>(16, 0.75f, true) {
          private static final long serialVersionUID = 1L;

          @Override
          protected boolean removeEldestEntry(Map.Entry<Long, TransactionStatus.Final> eldest) {
            return size() > most;
          }
        };
    this.resolved =
        calls.environment().meters().counter("arrowraft_client_resolved_transactions_total");
  }

  /**
   * For a reader: clears or pushes what can be, waits if an owner must be waited for.
   *
   * @param passed what the request that met the locks was to pass
   * @return what else the reader may pass from now on
   */
  public CompletableFuture<PassableLocks> clearForRead(
      List<LockInfo> locks, long readTs, PassableLocks passed, Backoff backoff) {
    return resolve(locks, readTs, passed, backoff)
        .thenCompose(
            resolution -> {
              boolean progress = !passed.and(resolution.passable()).equals(passed);
              CompletableFuture<Void> ready =
                  resolution.mustWait() && !progress
                      ? backoff.pause(BackoffKind.LOCK, resolution.alive())
                      : backoff.requireTimeLeft(BackoffKind.LOCK, describe(locks));
              return ready.thenApply(now -> resolution.passable());
            });
  }

  /** For a writer: clears what can be, waits if an owner must be waited for. */
  CompletableFuture<Void> clearForWrite(List<LockInfo> locks, Backoff backoff) {
    return resolve(locks, 0, PassableLocks.NONE, backoff)
        .thenCompose(
            resolution ->
                resolution.mustWait()
                    ? backoff.pause(BackoffKind.LOCK, resolution.alive())
                    : backoff.requireTimeLeft(BackoffKind.LOCK, describe(locks)));
  }

  /**
   * @param callerTs 0 for a writer
   */
  private CompletableFuture<LockResolution> resolve(
      List<LockInfo> locks, long callerTs, PassableLocks passed, Backoff backoff) {
    Map<Owned, List<LockInfo>> byOwner = new LinkedHashMap<>();
    for (LockInfo lock : locks) {
      byOwner.computeIfAbsent(Owned.of(lock), owner -> new ArrayList<>()).add(lock);
    }
    CompletableFuture<LockResolution> all =
        CompletableFuture.completedFuture(LockResolution.CLEARED);
    for (List<LockInfo> ofOwner : byOwner.values()) {
      all =
          all.thenCompose(before -> end(ofOwner, callerTs, passed, backoff).thenApply(before::and));
    }
    return all;
  }

  /** Locks of one transaction and kind. */
  private record Owned(long startTs, boolean pessimistic) {
    static Owned of(LockInfo lock) {
      return new Owned(lock.getLockVersion(), isPessimistic(lock));
    }
  }

  private static boolean isPessimistic(LockInfo lock) {
    return lock.getLockType() == Op.PessimisticLock;
  }

  private CompletableFuture<LockResolution> end(
      List<LockInfo> locks, long callerTs, PassableLocks passed, Backoff backoff) {
    LockInfo lock = locks.get(0);
    return status(lock, callerTs, backoff)
        .thenCompose(
            status -> {
              boolean over = status instanceof TransactionStatus.Final;
              if (isPessimistic(lock) && (over || status instanceof TransactionStatus.Unlocked)) {
                // It was never prewritten here.
                return unlock(locks, backoff).thenApply(gone -> LockResolution.CLEARED);
              }
              if (status instanceof TransactionStatus.Final fate) {
                return settleOrPass(locks, fate, callerTs, passed, backoff);
              }
              return CompletableFuture.completedFuture(
                  status instanceof TransactionStatus.Alive living && living.pushed()
                      ? LockResolution.passing(PassableLocks.ofResolved(lock.getLockVersion()))
                      : LockResolution.waitingFor(describe(locks)));
            });
  }

  private CompletableFuture<LockResolution> settleOrPass(
      List<LockInfo> locks,
      TransactionStatus.Final fate,
      long callerTs,
      PassableLocks passed,
      Backoff backoff) {
    long startTs = locks.get(0).getLockVersion();
    boolean large = locks.get(0).getTxnSize() >= LARGE_TRANSACTION_KEYS;
    // A store reads through no lock for who asks when a version was committed.
    if (callerTs == 0 || !large || passed.contains(startTs)) {
      return cleanup.now(locks, fate, backoff).thenApply(gone -> LockResolution.CLEARED);
    }
    cleanup.later(locks, fate);
    boolean visible =
        fate instanceof TransactionStatus.Committed
            && !Timestamps.isAfter(fate.commitVersion(), callerTs);
    return CompletableFuture.completedFuture(
        LockResolution.passing(
            visible ? PassableLocks.ofCommitted(startTs) : PassableLocks.ofResolved(startTs)));
  }

  private CompletableFuture<Void> unlock(List<LockInfo> locks, Backoff backoff) {
    TreeSet<Bytes> keys = new TreeSet<>();
    long forUpdateTs = 0;
    for (LockInfo lock : locks) {
      keys.add(Wire.of(lock.getKey()));
      if (Long.compareUnsigned(lock.getLockForUpdateTs(), forUpdateTs) > 0) {
        forUpdateTs = lock.getLockForUpdateTs();
      }
    }
    return LockRelease.release(calls, keys, locks.get(0).getLockVersion(), forUpdateTs, backoff);
  }

  private static String describe(List<LockInfo> locks) {
    LockInfo first = locks.get(0);
    return "transaction " + first.getLockVersion() + " holds key " + Wire.of(first.getKey());
  }

  /**
   * How a transaction stands; ends it if its primary key holds no lock of it that lives. Only for
   * who knows that it takes no locks any more.
   */
  CompletableFuture<TransactionStatus> endOf(Bytes primary, long startTs, Backoff backoff) {
    return status(primaryLock(primary, startTs, 0), 0, backoff);
  }

  /** How a transaction stands, without ending it for want of a lock. */
  CompletableFuture<TransactionStatus> statusOf(Bytes primary, long startTs, Backoff backoff) {
    return status(primaryLock(primary, startTs, Long.MAX_VALUE), 0, backoff);
  }

  /** How a transaction stands, as its primary key says, whose lock stays however old it is. */
  CompletableFuture<TransactionStatus> look(Bytes primary, long startTs, Backoff backoff) {
    LockInfo lock = primaryLock(primary, startTs, Long.MAX_VALUE);
    return ask(lock, 0, startTs, false, backoff).thenApply(response -> interpret(lock, response));
  }

  private static LockInfo primaryLock(Bytes primary, long startTs, long ttlMillis) {
    return LockInfo.newBuilder()
        .setKey(Wire.of(primary))
        .setPrimaryLock(Wire.of(primary))
        .setLockVersion(startTs)
        .setLockTtl(ttlMillis)
        .build();
  }

  private CompletableFuture<TransactionStatus> status(
      LockInfo lock, long callerTs, Backoff backoff) {
    TransactionStatus.Final known = ended.get(lock.getLockVersion());
    if (known != null) {
      return CompletableFuture.completedFuture(known);
    }
    return calls
        .timestamp(backoff)
        .thenCompose(
            now ->
                ask(lock, callerTs, now, false, backoff)
                    .thenCompose(response -> settle(lock, callerTs, now, response, backoff)))
        .thenApply(
            status -> {
              if (status instanceof TransactionStatus.Final fate) {
                ended.put(lock.getLockVersion(), fate);
                resolved.increment();
              }
              return status;
            });
  }

  /** What the primary's answer means; if its commit is asynchronous, its secondaries may know. */
  private CompletableFuture<TransactionStatus> settle(
      LockInfo lock, long callerTs, long now, CheckTxnStatusResponse response, Backoff backoff) {
    LockInfo primary = response.getLockInfo();
    boolean expired = Timestamps.isExpired(primary.getLockVersion(), primary.getLockTtl(), now);
    if (!primary.getUseAsyncCommit() || response.getCommitVersion() > 0) {
      return CompletableFuture.completedFuture(interpret(lock, response));
    }
    if (!expired) {
      // The store does not push such a lock, but it may be late enough as it is.
      boolean later = callerTs != 0 && Long.compareUnsigned(primary.getMinCommitTs(), callerTs) > 0;
      return CompletableFuture.completedFuture(new TransactionStatus.Alive(later));
    }
    return new SecondaryLocks(calls, primary)
        .fate(backoff)
        .thenCompose(
            fate ->
                fate.isEmpty()
                    ? ask(lock, callerTs, now, true, backoff)
                        .thenApply(forced -> interpret(lock, forced))
                    : cleanup
                        .now(List.of(primary), fate.get(), backoff)
                        .thenApply(resolvedPrimary -> fate.get()));
  }

  private CompletableFuture<CheckTxnStatusResponse> ask(
      LockInfo lock, long callerTs, long now, boolean forceSyncCommit, Backoff backoff) {
    Bytes primary = Wire.of(lock.getPrimaryLock());
    return calls.callByKey(
        KeySpace.TRANSACTIONAL,
        primary,
        TxnRequests.checkStatus(
            context ->
                CheckTxnStatusRequest.newBuilder()
                    .setContext(context)
                    .setPrimaryKey(lock.getPrimaryLock())
                    .setLockTs(lock.getLockVersion())
                    .setCallerStartTs(callerTs)
                    .setCurrentTs(now)
                    // Before this lock has expired its primary may merely not have arrived yet.
                    .setRollbackIfNotExist(
                        Timestamps.isExpired(lock.getLockVersion(), lock.getLockTtl(), now))
                    .setVerifyIsPrimary(true)
                    .setResolvingPessimisticLock(isPessimistic(lock))
                    .setForceSyncCommit(forceSyncCommit)
                    .build()),
        backoff);
  }

  /**
   * @param lock that was met
   * @param response of its primary
   */
  static TransactionStatus interpret(LockInfo lock, CheckTxnStatusResponse response) {
    if (response.getError().hasPrimaryMismatch() && isPessimistic(lock)) {
      // The transaction has chosen another primary since and will not look at this lock again.
      return new TransactionStatus.Unlocked();
    }
    if (response.hasError()) {
      return new TransactionStatus.Alive(false); // not found and not expired: it will change
    }
    if (response.getCommitVersion() > 0) {
      return new TransactionStatus.Committed(response.getCommitVersion());
    }
    if (response.getLockTtl() != 0 || response.hasLockInfo()) {
      return new TransactionStatus.Alive(response.getAction() == Action.MinCommitTSPushed);
    }
    return switch (response.getAction()) {
      case NoAction, TTLExpireRollback, LockNotExistRollback -> new TransactionStatus.RolledBack();
      case TTLExpirePessimisticRollback, LockNotExistDoNothing -> new TransactionStatus.Unlocked();
      case MinCommitTSPushed, UNRECOGNIZED -> new TransactionStatus.Alive(false);
    };
  }

  /** For tests: how a transaction ended, if that is remembered. */
  Optional<TransactionStatus.Final> remembered(long startTs) {
    return Optional.ofNullable(ended.get(startTs));
  }
}
