package io.arrowraft.kv.txn;

import com.google.protobuf.ByteString;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.options.LockTimes;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.RegionBatch;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.kvrpcpb.Assertion;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PessimisticLockRequest;
import io.arrowraft.proto.kvrpcpb.PessimisticLockResponse;
import io.arrowraft.proto.kvrpcpb.WriteConflict;
import io.arrowraft.runtime.Async;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Acquires and tracks the locks of a pessimistic transaction. A statement locks either all its keys
 * at one timestamp or none; keys that it skips are not counted as its keys. If it encounters a
 * newer version, it fetches a new timestamp and locks all its keys again.
 *
 * <p>A statement first tries the timestamp of the previous one, or else the start timestamp, which
 * saves a round trip to the placement driver. It still reads the latest values, because the store
 * rejects the request if a key has a newer version.
 *
 * <p>A key that is already held is never locked again. Relocking would hide that the lock was lost
 * in between and that another transaction may have changed the value read under it. Instead, a lost
 * lock makes the commit fail.
 *
 * <p>Confined to the client's event loop.
 */
final class KeyLocks {
  private static final long ENTRY_OVERHEAD_BYTES = 80;

  private final Transactions transactions;
  private final RegionCalls calls;
  private final LockResolver resolver;
  private final TransactionAge age;
  private final long startTs;

  /** The for-update timestamp of each locked key. */
  private final TreeMap<Bytes, Long> held = new TreeMap<>();

  private Bytes primary;
  private LockHeartbeat heartbeat;
  private long forUpdateTs;

  /**
   * The timestamp that the next statement tries first; 0 if it needs a new one. The timestamp of a
   * failed statement is not reused, because a delayed release of its locks would remove new ones.
   */
  private long reusableTs;

  private int statements;
  private volatile long retainedBytes;

  /**
   * Set once the locks have been released. A statement that acquires locks afterwards releases them
   * again.
   */
  private boolean released;

  private volatile boolean failWaits;
  private volatile ByteString tag = ByteString.EMPTY;
  private final AtomicLong waitedNanos = new AtomicLong();

  /**
   * What a statement does with its keys: lock them, lock and read them, or lock them and require
   * that they do not exist.
   */
  enum LockMode {
    LOCK,
    LOCK_AND_READ,
    LOCK_NEW
  }

  KeyLocks(Transactions transactions, TransactionAge age, long startTs) {
    this.transactions = transactions;
    this.calls = transactions.calls();
    this.resolver = transactions.resolver();
    this.age = age;
    this.startTs = startTs;
    this.reusableTs = startTs;
  }

  /** See {@link PessimisticTransaction#failLockWaits}. */
  void failWaits(boolean enabled) {
    failWaits = enabled;
  }

  /** See {@link PessimisticTransaction#setLockTag}. */
  void setTag(ByteString value) {
    tag = value;
  }

  /** See {@link PessimisticTransaction#lockWaitNanos}. */
  long waitedNanos() {
    return waitedNanos.get();
  }

  /** Estimates the heap that the locked keys occupy. Any thread may call it. */
  long retainedBytes() {
    return retainedBytes;
  }

  /** Returns the locked keys, in order, with their for-update timestamps. */
  SortedMap<Bytes, Long> held() {
    return held;
  }

  /** Returns the primary key that the locks refer to, or null if no key has been locked. */
  Bytes primary() {
    return primary;
  }

  /** Returns the number of statements that have locked keys. */
  int statements() {
    return statements;
  }

  /** Returns the highest timestamp at which a key was locked. */
  long forUpdateTs() {
    return forUpdateTs;
  }

  /**
   * Locks keys, waiting for their current holders. Calls run sequentially, and the first call
   * determines the primary key.
   *
   * @return the values at the time of locking, if they were requested and exist. On failure, no new
   *     locks are retained and the errors are the same as for a conflicting commit
   */
  CompletableFuture<SortedMap<Bytes, Bytes>> lock(
      SortedSet<Bytes> keys, LockMode mode, LockWaitPolicy wait, Backoff backoff) {
    return new Statement(keys, mode, new LockWaiter(calls, resolver, wait), backoff).run();
  }

  /**
   * Stops the lock heartbeat. Called when the locks are released, or when the commit starts its own
   * heartbeat.
   */
  void stopHeartbeat() {
    if (heartbeat != null) {
      heartbeat.stop();
      transactions.keptAlive().remove(this);
    }
  }

  /**
   * Releases all locks. The future never fails. Locks that a running statement still acquires are
   * released when it completes.
   */
  CompletableFuture<Void> releaseAll() {
    stopHeartbeat();
    if (held.isEmpty() || released) {
      released = true;
      return CompletableFuture.completedFuture(null);
    }
    released = true;
    return release(new TreeSet<>(held.keySet()), forUpdateTs);
  }

  /** See {@link PessimisticTransaction#unlock}. */
  CompletableFuture<Void> unlock(Collection<Bytes> keys) {
    SortedSet<Bytes> unlocked = new TreeSet<>(keys);
    unlocked.removeIf(key -> key.equals(primary) || held.remove(key) == null);
    // A delayed release must not remove the locks of a later statement.
    reusableTs = 0;
    return unlocked.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : release(unlocked, forUpdateTs);
  }

  /**
   * Releases the locks on {@code keys} whose for-update timestamp is at most {@code upTo}. If a
   * later statement relocks a key before the request arrives, the newer lock is kept.
   */
  private CompletableFuture<Void> release(SortedSet<Bytes> keys, long upTo) {
    return transactions
        .background()
        .run(
            "lock release",
            startTs,
            backoff -> LockRelease.release(calls, keys, startTs, upTo, backoff));
  }

  private void keepAlive(String caller) {
    LockTimes times = calls.options().locks();
    heartbeat =
        new LockHeartbeat(
            calls, age, primary, startTs, times.heartbeatInterval(), times.managedTtl());
    heartbeat.start(times.pessimisticMax(), caller);
    transactions.keptAlive().add(this);
  }

  /**
   * One statement, which locks a set of keys at a single timestamp. Keys that are already held are
   * handled separately.
   */
  private final class Statement {
    private final SortedSet<Bytes> keys = new TreeSet<>();
    private final SortedSet<Bytes> alreadyHeld = new TreeSet<>();
    private final LockMode mode;
    private final LockWaiter waiter;
    private final Backoff backoff;
    private final SortedMap<Bytes, Bytes> values = new TreeMap<>();
    private final boolean first = held.isEmpty();
    private long readTs;
    private String conflict;

    Statement(SortedSet<Bytes> wanted, LockMode mode, LockWaiter waiter, Backoff backoff) {
      wanted.forEach(key -> (held.containsKey(key) ? alreadyHeld : keys).add(key));
      this.mode = mode;
      this.waiter = waiter;
      this.backoff = backoff;
    }

    CompletableFuture<SortedMap<Bytes, Bytes>> run() {
      return readHeldKeys()
          .thenCompose(
              known ->
                  keys.isEmpty()
                      ? CompletableFuture.completedFuture(known)
                      : lockNew()
                          .thenApply(
                              locked -> {
                                known.putAll(locked);
                                return known;
                              }));
    }

    /**
     * Reads the keys that are already locked. Their latest values cannot have changed since they
     * were locked.
     */
    private CompletableFuture<SortedMap<Bytes, Bytes>> readHeldKeys() {
      SortedMap<Bytes, Bytes> known = new TreeMap<>();
      if (alreadyHeld.isEmpty() || mode == LockMode.LOCK) {
        return CompletableFuture.completedFuture(known);
      }
      // Count this read as a locking statement, because only a real commit verifies that the locks
      // were still held during the read.
      statements++;
      return calls
          .timestamp(backoff)
          .thenCompose(
              now ->
                  new LockResolvingReader(calls, resolver, now)
                      .batchGet(List.copyOf(alreadyHeld), known, backoff))
          .thenApply(
              read -> {
                if (mode == LockMode.LOCK_NEW && !known.isEmpty()) {
                  throw new InvalidRequestException(
                      ErrorCode.KEY_EXISTS,
                      "Key " + known.firstKey() + " already exists",
                      known.firstKey());
                }
                return known;
              });
    }

    private CompletableFuture<SortedMap<Bytes, Bytes>> lockNew() {
      CompletableFuture<SortedMap<Bytes, Bytes>> result = new CompletableFuture<>();
      attempt()
          .whenComplete(
              (done, failure) -> {
                if (failure == null && !released) {
                  locked();
                  result.complete(values);
                  return;
                }
                Throwable cause = failure == null ? finished() : Async.cause(failure);
                CompletableFuture<Void> unlocked = releaseAcquired();
                if (cause instanceof LockConflictException) {
                  // The transaction continues, so it must not appear to hold these locks.
                  unlocked.thenRun(() -> result.completeExceptionally(cause));
                } else {
                  result.completeExceptionally(cause);
                }
              });
      return result;
    }

    private void locked() {
      if (keys.isEmpty()) {
        return; // all were skipped
      }
      keys.forEach(key -> held.put(key, readTs));
      reusableTs = readTs;
      long bytes = retainedBytes;
      for (Bytes key : keys) {
        bytes += ENTRY_OVERHEAD_BYTES + key.length();
      }
      retainedBytes = bytes;
      statements++;
      if (Long.compareUnsigned(readTs, forUpdateTs) > 0) {
        forUpdateTs = readTs;
      }
      if (heartbeat == null) {
        keepAlive(backoff.trace().caller());
      }
    }

    /** Releases any locks that this statement acquired. Locks from earlier statements are kept. */
    private CompletableFuture<Void> releaseAcquired() {
      return readTs == 0 || keys.isEmpty()
          ? CompletableFuture.completedFuture(null)
          : release(keys, readTs);
    }

    private InvalidRequestException finished() {
      return new InvalidRequestException(
          ErrorCode.TRANSACTION_FINISHED,
          "Transaction " + startTs + " was rolled back while waiting for a lock");
    }

    private CompletableFuture<Void> attempt() {
      if (released) {
        return CompletableFuture.failedFuture(finished());
      }
      if (first) {
        primary = keys.first();
      }
      conflict = null;
      values.clear();
      CompletableFuture<Long> timestamp =
          reusableTs == 0
              ? calls.timestamp(backoff)
              : CompletableFuture.completedFuture(reusableTs);
      reusableTs = 0;
      return timestamp
          .thenCompose(
              now -> {
                readTs = now;
                return calls.forEachRegion(
                    List.copyOf(keys),
                    LockRelease.shape(calls.options().limits()),
                    this::lockBatch,
                    backoff.fork());
              })
          .thenCompose(
              done ->
                  conflict == null || keys.isEmpty()
                      ? CompletableFuture.completedFuture(null)
                      : backoff
                          .requireTimeLeft(BackoffKind.CONFLICT, conflict)
                          .thenCompose(inTime -> attempt()));
    }

    private CompletableFuture<List<Bytes>> lockBatch(RegionBatch<Bytes> batch, Backoff branch) {
      if (released) {
        return CompletableFuture.failedFuture(finished());
      }
      if (failWaits) {
        return CompletableFuture.failedFuture(
            new LockConflictException(
                ErrorCode.LOCK_NOT_AVAILABLE, "The wait for a lock was cancelled"));
      }
      if (conflict != null) {
        return CompletableFuture.completedFuture(List.of()); // the whole statement is retried
      }
      return calls
          .send(
              batch.region(),
              TxnRequests.lock(context -> request(batch).setContext(tagged(context)).build()),
              branch)
          .thenCompose(
              outcome ->
                  outcome instanceof RegionOutcome.Success<PessimisticLockResponse> success
                      ? onResponse(batch, success.response(), branch)
                      : CompletableFuture.completedFuture(batch.items()));
    }

    private CompletableFuture<List<Bytes>> lockRest(
        RegionBatch<Bytes> batch, List<Bytes> skipped, Backoff branch) {
      skipped.forEach(keys::remove);
      if (first && !keys.contains(primary)) {
        // The locks acquired so far refer to the wrong primary key. The next attempt rewrites them.
        conflict = "key " + primary + " is locked by another transaction";
      }
      List<Bytes> rest = batch.items().stream().filter(keys::contains).toList();
      return rest.isEmpty()
          ? CompletableFuture.completedFuture(List.of())
          : lockBatch(new RegionBatch<>(batch.region(), rest), branch);
    }

    /**
     * The request for a transaction's first key cannot be part of a deadlock, so it needs no tag.
     */
    private Context tagged(Context context) {
      return tag.isEmpty() || (first && keys.size() == 1)
          ? context
          : context.toBuilder().setResourceGroupTag(tag).build();
    }

    private PessimisticLockRequest.Builder request(RegionBatch<Bytes> batch) {
      PessimisticLockRequest.Builder request =
          PessimisticLockRequest.newBuilder()
              .setPrimaryLock(Wire.of(primary))
              .setStartVersion(startTs)
              .setForUpdateTs(readTs)
              .setLockTtl(age.lockTtlMillis(calls.options().locks().managedTtl()))
              .setMinCommitTs(readTs + 1)
              .setWaitTimeout(waiter.storeWaitMillis())
              .setIsFirstLock(first && keys.size() == 1)
              .setReturnValues(mode == LockMode.LOCK_AND_READ);
      for (Bytes key : batch.items()) {
        Mutation.Builder mutation =
            Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(Wire.of(key));
        if (mode == LockMode.LOCK_NEW) {
          mutation.setAssertion(Assertion.NotExist);
        }
        request.addMutations(mutation);
      }
      return request;
    }

    private CompletableFuture<List<Bytes>> onResponse(
        RegionBatch<Bytes> batch, PessimisticLockResponse response, Backoff branch) {
      waitedNanos.addAndGet(response.getLockWaitNs());
      List<LockInfo> blocking = new ArrayList<>();
      for (KeyError error : response.getErrorsList()) {
        if (error.hasLocked()) {
          blocking.add(error.getLocked());
        } else if (error.hasConflict()
            && error.getConflict().getReason() == WriteConflict.Reason.PessimisticRetry) {
          conflict = KeyErrors.failure(error, startTs).getMessage();
          return CompletableFuture.completedFuture(List.of());
        } else {
          return CompletableFuture.failedFuture(KeyErrors.failure(error, startTs));
        }
      }
      if (!blocking.isEmpty()) {
        return waiter
            .onBlocked(blocking, branch)
            .thenCompose(skipped -> lockRest(batch, skipped, branch));
      }
      for (int i = 0; i < response.getValuesCount(); i++) {
        if (!response.getNotFounds(i)) {
          values.put(batch.items().get(i), Wire.of(response.getValues(i)));
        }
      }
      return CompletableFuture.completedFuture(List.of());
    }
  }
}
