package io.arrowraft.kv.txn;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.kvrpcpb.Action;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.LruCache;
import io.arrowraft.runtime.security.GrantAuthority;
import io.arrowraft.runtime.security.GrantAuthority.LockStatus;
import io.micrometer.core.instrument.Counter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Resolves locks left by other transactions: checks the status of each transaction's primary key
 * and commits or rolls back its locks accordingly. A transaction whose lock has not expired is not
 * rolled back, but a reader pushes its minimum commit timestamp above the read timestamp. A reader
 * also does not wait for the locks of a large finished transaction; it bypasses them while they are
 * resolved in the background. Confined to the client's event loop.
 */
public final class LockResolver {
  /**
   * Minimum number of keys in a finished transaction for which a reader bypasses its locks instead
   * of waiting for them to be resolved.
   */
  private static final long LARGE_TRANSACTION_KEYS = 1024;

  private final RegionCalls calls;
  private final LockCleanup cleanup;
  private final LruCache<Primary, TransactionStatus.Final> ended;

  /** This client's committed transactions whose locks it is still removing, with their outcomes. */
  private final Map<Primary, TransactionStatus.Final> finishing = new HashMap<>();

  private final Counter resolved;

  public LockResolver(RegionCalls calls) {
    this.calls = calls;
    this.cleanup = new LockCleanup(calls);
    this.ended = LruCache.ofEntries(calls.options().limits().statusesCachedMax());
    this.resolved =
        Counter.builder("arrowraft_client_resolved_transactions_total")
            .description(
                "Number of transactions whose outcome the client determined in order to resolve"
                    + " their locks")
            .register(calls.environment().meters());
  }

  /**
   * Resolves or pushes the locks that blocked a read, and backs off if it must wait for a live
   * transaction.
   *
   * @param passed the locks that the blocked request was already allowed to bypass
   * @return the additional locks that the reader may bypass from now on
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

  /**
   * Resolves the locks that blocked a write, and backs off if it must wait for a live transaction.
   */
  CompletableFuture<Void> clearForWrite(List<LockInfo> locks, Backoff backoff) {
    return resolve(locks, 0, PassableLocks.NONE, backoff)
        .thenCompose(
            resolution ->
                resolution.mustWait()
                    ? backoff.pause(BackoffKind.LOCK, resolution.alive())
                    : backoff.requireTimeLeft(BackoffKind.LOCK, describe(locks)));
  }

  /**
   * Like {@link #clearForWrite}, but first rolls back the undecided owners of the locks that a
   * store has reported with a TTL of 0. It does so for a key that a pessimistic transaction guards
   * with a lock on another key. The owner needs that other key too, so waiting for it would
   * deadlock.
   */
  CompletableFuture<Void> clearForPessimisticPrewrite(List<LockInfo> locks, Backoff backoff) {
    return Async.forEach(
            byOwner(locks),
            owned -> {
              LockInfo lock = owned.get(0);
              return lock.getLockTtl() != 0 || ended.get(Primary.of(lock)) != null
                  ? CompletableFuture.completedFuture(null)
                  : rollBackOwner(lock, backoff);
            })
        .thenCompose(decided -> clearForWrite(locks, backoff));
  }

  private CompletableFuture<Void> rollBackOwner(LockInfo lock, Backoff backoff) {
    return isForged(lock, backoff)
        .thenCompose(
            forged ->
                forged
                    ? CompletableFuture.completedFuture(null)
                    : statusAt(Timestamps.MAX, lock, 0, backoff)
                        .thenAccept(status -> remember(lock, status)));
  }

  /** Returns whether a restricted user's lock names the primary lock of another user. */
  private CompletableFuture<Boolean> isForged(LockInfo lock, Backoff backoff) {
    if (lock.getOwnerHash() == 0) {
      return CompletableFuture.completedFuture(false);
    }
    return calls
        .timestamp(backoff)
        .thenCompose(now -> checkStatus(lock, 0, now, false, backoff))
        .thenApply(
            status ->
                status.hasLockInfo() && status.getLockInfo().getOwnerHash() != lock.getOwnerHash());
  }

  /**
   * Resolves the locks that blocked a write, without backing off.
   *
   * @return the locks that remain because their transactions are alive
   */
  CompletableFuture<List<LockInfo>> liveAmong(List<LockInfo> locks, Backoff backoff) {
    List<LockInfo> live = new ArrayList<>();
    return CompletableFuture.allOf(
            byOwner(locks).stream()
                .map(
                    owned ->
                        end(owned, 0, PassableLocks.NONE, backoff.fork())
                            .thenAccept(
                                resolution -> {
                                  if (resolution.mustWait()) {
                                    live.addAll(owned);
                                  }
                                }))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> live);
  }

  private static Collection<List<LockInfo>> byOwner(List<LockInfo> locks) {
    Map<Owned, List<LockInfo>> byOwner = new LinkedHashMap<>();
    for (LockInfo lock : locks) {
      byOwner.computeIfAbsent(Owned.of(lock), owner -> new ArrayList<>()).add(lock);
    }
    return byOwner.values();
  }

  /**
   * Resolves locks, one owning transaction at a time.
   *
   * @param callerTs the read timestamp, or 0 for a writer
   */
  private CompletableFuture<LockResolution> resolve(
      List<LockInfo> locks, long callerTs, PassableLocks passed, Backoff backoff) {
    CompletableFuture<LockResolution> all =
        CompletableFuture.completedFuture(LockResolution.CLEARED);
    for (List<LockInfo> ofOwner : byOwner(locks)) {
      all =
          all.thenCompose(before -> end(ofOwner, callerTs, passed, backoff).thenApply(before::and));
    }
    return all;
  }

  /**
   * Identifies a transaction. Its start timestamp does not suffice, because an untrusted client can
   * create locks with the start timestamp of another transaction.
   */
  private record Primary(ByteString key, long startTs) {
    static Primary of(LockInfo lock) {
      return new Primary(lock.getPrimaryLock(), lock.getLockVersion());
    }
  }

  /** Groups locks by transaction and lock type. */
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
    TransactionStatus.Final own = finishing.get(Primary.of(lock));
    if (own != null
        && callerTs != 0
        && !isPessimistic(lock)
        && !passed.contains(lock.getLockVersion())) {
      return CompletableFuture.completedFuture(bypass(lock.getLockVersion(), own, callerTs));
    }
    return status(lock, callerTs, backoff)
        .thenCompose(
            status -> {
              boolean over = status instanceof TransactionStatus.Final;
              if (isPessimistic(lock) && (over || status instanceof TransactionStatus.Unlocked)) {
                // The key was never prewritten, so only the pessimistic lock needs to be released.
                return unlock(locks, backoff).thenApply(gone -> LockResolution.CLEARED);
              }
              if (status instanceof TransactionStatus.Final outcome) {
                return resolveOrBypass(locks, outcome, callerTs, passed, backoff);
              }
              return CompletableFuture.completedFuture(
                  status instanceof TransactionStatus.Alive living && living.pushed()
                      ? LockResolution.passing(PassableLocks.ofResolved(lock.getLockVersion()))
                      : LockResolution.waitingFor(describe(locks)));
            });
  }

  private CompletableFuture<LockResolution> resolveOrBypass(
      List<LockInfo> locks,
      TransactionStatus.Final outcome,
      long callerTs,
      PassableLocks passed,
      Backoff backoff) {
    long startTs = locks.get(0).getLockVersion();
    boolean large = locks.get(0).getTxnSize() >= LARGE_TRANSACTION_KEYS;
    // Resolve a lock now if it blocks a read that was already allowed to bypass it. Stores do not
    // read through locks for requests that need commit timestamps.
    if (callerTs == 0 || !large || passed.contains(startTs)) {
      return cleanup.now(locks, outcome, backoff).thenApply(gone -> LockResolution.CLEARED);
    }
    cleanup.later(locks, outcome);
    return CompletableFuture.completedFuture(bypass(startTs, outcome, callerTs));
  }

  private static LockResolution bypass(
      long startTs, TransactionStatus.Final outcome, long callerTs) {
    boolean visible =
        outcome instanceof TransactionStatus.Committed
            && !Timestamps.isAfter(outcome.commitVersion(), callerTs);
    return LockResolution.passing(
        visible ? PassableLocks.ofCommitted(startTs) : PassableLocks.ofResolved(startTs));
  }

  /**
   * Lets this client's readers bypass the locks of its committed transaction while they are being
   * removed, which takes a round of replication.
   */
  CompletableFuture<Void> bypassDuring(
      CompletableFuture<Void> removal, Bytes primary, long startTs, long commitTs) {
    Primary transaction = new Primary(Wire.of(primary), startTs);
    finishing.put(transaction, new TransactionStatus.Committed(commitTs));
    return removal.whenComplete((removed, failure) -> finishing.remove(transaction));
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

  static String describe(List<LockInfo> locks) {
    LockInfo first = locks.get(0);
    return "transaction " + first.getLockVersion() + " holds key " + Wire.of(first.getKey());
  }

  /**
   * Returns a transaction's status, rolling it back if its primary key has no live lock. The caller
   * must know that the transaction will acquire no more locks.
   */
  CompletableFuture<TransactionStatus> statusOrRollBack(
      Bytes primary, long startTs, Backoff backoff) {
    return status(primaryLock(primary, startTs, 0), 0, backoff);
  }

  /** Returns a transaction's status, without rolling it back if its primary lock is missing. */
  CompletableFuture<TransactionStatus> statusOf(Bytes primary, long startTs, Backoff backoff) {
    return status(primaryLock(primary, startTs, Long.MAX_VALUE), 0, backoff);
  }

  /**
   * Returns a transaction's status from its primary key, without rolling back the primary lock even
   * if it has expired.
   */
  CompletableFuture<TransactionStatus> peekStatus(Bytes primary, long startTs, Backoff backoff) {
    LockInfo lock = primaryLock(primary, startTs, Long.MAX_VALUE);
    return checkStatus(lock, 0, startTs, false, backoff)
        .thenApply(response -> interpret(lock, response));
  }

  /**
   * Determines a transaction's outcome, and rolls it back if it has expired.
   *
   * @return the commit timestamp, 0 if it was rolled back, or empty if it is still undecided
   */
  public CompletableFuture<OptionalLong> outcome(Bytes primary, long startTs) {
    LockInfo lock = primaryLock(primary, startTs, Long.MAX_VALUE);
    return calls
        .operation(backoff -> currentStatus(lock, 0, backoff))
        .thenApply(TransactionStatus::outcome);
  }

  /** Like {@link #outcome}, but treats the transaction as expired. */
  public CompletableFuture<OptionalLong> decide(Bytes primary, long startTs) {
    LockInfo lock = primaryLock(primary, startTs, 0);
    return calls
        .operation(backoff -> statusAt(Timestamps.MAX, lock, 0, backoff))
        .thenApply(TransactionStatus::outcome);
  }

  /** Implements {@link GrantAuthority#status}. */
  public CompletableFuture<LockStatus> statusFor(Bytes primary, long startTs, long callerTs) {
    LockInfo lock = primaryLock(primary, startTs, Long.MAX_VALUE);
    return calls
        .operation(backoff -> currentStatus(lock, callerTs, backoff))
        .thenApply(TransactionStatus::toLockStatus);
  }

  /** Implements {@link GrantAuthority#statusOfLock}. */
  public CompletableFuture<LockStatus> statusOfLock(Bytes key, long startTs, long callerTs) {
    List<LockInfo> found = new ArrayList<>();
    return calls.operation(
        backoff ->
            new RangeLocks(calls, this, startTs)
                .forEach(key, key.next(), found::add, backoff)
                .thenCompose(
                    scanned ->
                        found.isEmpty() || found.get(0).getLockVersion() != startTs
                            ? CompletableFuture.completedFuture(new TransactionStatus.Alive(false))
                            : status(found.get(0), callerTs, backoff))
                .thenApply(TransactionStatus::toLockStatus));
  }

  private CompletableFuture<TransactionStatus> currentStatus(
      LockInfo lock, long callerTs, Backoff backoff) {
    return calls.timestamp(backoff).thenCompose(now -> statusAt(now, lock, callerTs, backoff));
  }

  private CompletableFuture<TransactionStatus> statusAt(
      long now, LockInfo lock, long callerTs, Backoff backoff) {
    return checkStatus(lock, callerTs, now, false, backoff)
        .thenCompose(response -> resolveStatus(lock, callerTs, now, response, backoff));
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
    TransactionStatus.Final known = ended.get(Primary.of(lock));
    if (known != null) {
      return CompletableFuture.completedFuture(known);
    }
    return currentStatus(lock, callerTs, backoff).thenApply(status -> remember(lock, status));
  }

  private TransactionStatus remember(LockInfo lock, TransactionStatus status) {
    if (status instanceof TransactionStatus.Final outcome) {
      ended.put(Primary.of(lock), outcome);
      resolved.increment();
    }
    return status;
  }

  /**
   * Interprets the status of the primary key. For an expired async commit, the secondary locks
   * determine the outcome.
   */
  private CompletableFuture<TransactionStatus> resolveStatus(
      LockInfo lock, long callerTs, long now, CheckTxnStatusResponse response, Backoff backoff) {
    LockInfo primary = response.getLockInfo();
    // An async commit may have been acknowledged, so its readers must not wait for a long lock TTL.
    // Its minimum commit timestamp is about the time of its prewrite.
    boolean expired =
        Timestamps.isExpired(primary.getLockVersion(), primary.getLockTtl(), now)
            || Timestamps.isExpired(
                primary.getMinCommitTs(), calls.options().locks().ttl().toMillis(), now);
    if (!primary.getUseAsyncCommit() || response.getCommitVersion() > 0) {
      return CompletableFuture.completedFuture(interpret(lock, response));
    }
    if (!expired) {
      // Stores do not push async commit locks, but the minimum commit timestamp may already exceed
      // the read timestamp.
      boolean later = callerTs != 0 && Long.compareUnsigned(primary.getMinCommitTs(), callerTs) > 0;
      return CompletableFuture.completedFuture(new TransactionStatus.Alive(later));
    }
    return new SecondaryLocks(calls, primary)
        .checkOutcome(backoff)
        .thenCompose(
            outcome ->
                outcome.isEmpty()
                    ? checkStatus(lock, callerTs, now, true, backoff)
                        .thenApply(forced -> interpret(lock, forced))
                    : cleanup
                        .now(List.of(primary), outcome.get(), backoff)
                        .thenApply(resolvedPrimary -> outcome.get()));
  }

  private CompletableFuture<CheckTxnStatusResponse> checkStatus(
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
                    // Until this lock expires, a missing primary lock may just mean that its
                    // prewrite has not arrived yet.
                    .setRollbackIfNotExist(
                        Timestamps.isExpired(lock.getLockVersion(), lock.getLockTtl(), now))
                    .setVerifyIsPrimary(true)
                    .setResolvingPessimisticLock(isPessimistic(lock))
                    .setForceSyncCommit(forceSyncCommit)
                    .build()),
        backoff);
  }

  /**
   * Converts a status response into a transaction status.
   *
   * @param lock the lock that was encountered
   * @param response the status of its primary key
   */
  static TransactionStatus interpret(LockInfo lock, CheckTxnStatusResponse response) {
    if (response.getError().hasPrimaryMismatch() && isPessimistic(lock)) {
      // The transaction has since chosen another primary key and has abandoned this lock.
      return new TransactionStatus.Unlocked();
    }
    if (response.hasError()) {
      return new TransactionStatus.Alive(false); // no primary lock yet; lock has not expired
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
}
