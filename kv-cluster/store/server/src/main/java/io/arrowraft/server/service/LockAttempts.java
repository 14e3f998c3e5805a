package io.arrowraft.server.service;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.lockwait.Deadlock;
import io.arrowraft.server.lockwait.LockQueues;
import io.arrowraft.server.lockwait.LockWait;
import io.arrowraft.server.lockwait.LockWaitOutcome;
import io.arrowraft.server.lockwait.WaitFor;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.slowlog.RequestFields;
import io.arrowraft.server.txn.TxnCommands;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.txn.AcquirePessimisticLocks;
import io.arrowraft.storage.txn.AcquirePessimisticLocks.Acquired;
import io.arrowraft.storage.txn.AcquirePessimisticLocks.Key;
import io.arrowraft.storage.txn.TxnError;
import io.arrowraft.storage.txn.TxnResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs one pessimistic lock request, retrying until it acquires its locks, fails or times out
 * waiting.
 */
final class LockAttempts {
  /** Placeholder for an attempt that was not woken from a wait queue. */
  private static final Turn NO_TURN = new Turn(null, holder -> {});

  private final TxnCommands commands;
  private final LockQueues queues;
  private final LockRequest request;
  private final RpcCall call;
  private final TimeSource time;

  private final AtomicLong waitedNanos = new AtomicLong();

  /**
   * The parameters of a lock request.
   *
   * @param waitDeadline the deadline for waiting; empty for no waiting
   * @param detect whether to run deadlock detection, because the transaction holds locks that other
   *     transactions may wait for
   * @param context has the client's tag and caller, which describe a wait
   */
  record LockRequest(
      RegionContext region,
      AcquirePessimisticLocks command,
      long byteSize,
      Optional<Deadline> waitDeadline,
      boolean detect,
      Context context) {}

  /**
   * The outcome of a lock request. If {@code deadlock} is present, it is reported instead of {@code
   * result}, which then holds the lock that blocked the request.
   */
  record Outcome(TxnResult<List<Acquired>> result, Optional<Deadlock> deadlock) {}

  /** A woken waiter's right to retry locking a key before the other waiters for that key. */
  private record Turn(Bytes key, LockWaitOutcome.Turn right) {}

  LockAttempts(
      TxnCommands commands, LockQueues queues, LockRequest request, RpcCall call, TimeSource time) {
    this.commands = commands;
    this.queues = queues;
    this.request = request;
    this.call = call;
    this.time = time;
  }

  long waitedNanos() {
    return waitedNanos.get();
  }

  CompletionStage<Outcome> run() {
    return attempt(NO_TURN);
  }

  private CompletionStage<Outcome> attempt(Turn turn) {
    Map<Bytes, Long> releases = new HashMap<>();
    for (Key key : request.command().keys()) {
      releases.put(key.key(), queues.releases(key.key()));
    }
    return submit()
        .whenComplete((result, failure) -> turn.right().end(holder(turn.key(), result)))
        .thenCompose(result -> conclude(result, releases));
  }

  /**
   * Submits the lock command. Exceptions are returned as a failed future, so that the wait queue is
   * always notified of the outcome and can wake the next waiter.
   */
  private CompletionStage<TxnResult<List<Acquired>>> submit() {
    try {
      return commands.submit(request.region(), request.command(), request.byteSize(), call);
    } catch (RuntimeException rejected) {
      return CompletableFuture.failedFuture(rejected);
    }
  }

  /**
   * Returns the start timestamp of the key's lock holder after an attempt, or 0 if there is none or
   * it is unknown.
   */
  private long holder(Bytes key, TxnResult<List<Acquired>> result) {
    if (key == null || result == null) {
      return 0;
    }
    Optional<LockedKey> blockingLock = blockingLock(result);
    if (blockingLock.isPresent()) {
      return blockingLock.get().key().equals(key) ? blockingLock.get().lock().startTs() : 0;
    }
    if (result instanceof TxnResult.Success<List<Acquired>> success) {
      List<Key> keys = request.command().keys();
      for (int i = 0; i < keys.size(); i++) {
        boolean locked = !request.command().onlyIfExists() || success.value().get(i).exists();
        if (locked && keys.get(i).key().equals(key)) {
          return request.command().startTs();
        }
      }
    }
    return 0;
  }

  private CompletionStage<Outcome> conclude(
      TxnResult<List<Acquired>> result, Map<Bytes, Long> releases) {
    Optional<LockedKey> blockingLock = blockingLock(result);
    if (blockingLock.isEmpty() || request.waitDeadline().isEmpty()) {
      return CompletableFuture.completedFuture(new Outcome(result, Optional.empty()));
    }
    LockedKey locked = blockingLock.get();
    WaitFor edge =
        new WaitFor(
            request.command().startTs(),
            locked.lock().startTs(),
            locked.key(),
            request.context().getResourceGroupTag(),
            RequestFields.caller(request.context()));
    LockWait wait =
        new LockWait(
            edge,
            request.region().regionId(),
            request.waitDeadline().get(),
            request.detect(),
            releases.get(locked.key()));
    Runnable waitEnded = request.region().times().beginLockWait(locked.key());
    long began = time.nanos();
    return queues
        .await(wait)
        .whenComplete(
            (end, failure) -> {
              waitEnded.run();
              waitedNanos.addAndGet(time.nanos() - began);
            })
        .thenCompose(end -> afterWait(end, locked.key(), result));
  }

  private CompletionStage<Outcome> afterWait(
      LockWaitOutcome end, Bytes key, TxnResult<List<Acquired>> lastResult) {
    if (end instanceof LockWaitOutcome.Retry retry) {
      return attempt(new Turn(key, retry.turn()));
    }
    Optional<Deadlock> deadlock =
        end instanceof LockWaitOutcome.Deadlocked found
            ? Optional.of(found.deadlock())
            : Optional.empty();
    return CompletableFuture.completedFuture(new Outcome(lastResult, deadlock));
  }

  private static Optional<LockedKey> blockingLock(TxnResult<List<Acquired>> result) {
    return result instanceof TxnResult.Failure<List<Acquired>> failure
            && failure.errors().get(0) instanceof TxnError.KeyLocked locked
        ? Optional.of(locked.locked())
        : Optional.empty();
  }
}
