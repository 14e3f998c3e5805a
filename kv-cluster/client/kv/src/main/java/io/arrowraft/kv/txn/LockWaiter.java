package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Applies a {@link LockWaitPolicy} to the locks that block one locking statement. The locks of
 * finished and expired transactions are resolved first, so only a live transaction causes a failure
 * or a skipped key. Confined to the client's event loop.
 */
final class LockWaiter {
  /** Values of {@code wait_timeout} in a lock request. */
  private static final long STORE_DEFAULT = 0;

  private static final long NO_WAIT = -1;

  /** Pause between requests. It is short because the stores do the actual waiting. */
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final RegionCalls calls;
  private final LockResolver resolver;
  private final LockWaitPolicy policy;

  /** The end of the wait; null if only the operation's deadline applies. */
  private final Deadline deadline;

  /** The end of the wait for async commits; null until one is encountered. */
  private Deadline commitDeadline;

  LockWaiter(RegionCalls calls, LockResolver resolver, LockWaitPolicy policy) {
    this.calls = calls;
    this.resolver = resolver;
    this.policy = policy;
    this.deadline =
        policy.timeout().map(wait -> Deadline.after(wait, calls.environment().time())).orElse(null);
  }

  /** Returns the {@code wait_timeout} for the next lock request. */
  long storeWaitMillis() {
    if (deadline == null) {
      return STORE_DEFAULT;
    }
    long left = deadline.remaining(calls.environment().time()).toMillis();
    return left > 0 ? left : NO_WAIT;
  }

  /**
   * Handles the locks that blocked a request. Completes when the request should be retried, and
   * fails if the policy allows no further wait.
   *
   * @return the keys to omit from the retry
   */
  CompletableFuture<List<Bytes>> onBlocked(List<LockInfo> locks, Backoff backoff) {
    if (deadline == null) {
      return resolver.clearForWrite(locks, backoff).thenApply(cleared -> List.of());
    }
    return resolver
        .liveAmong(locks, backoff)
        .thenCompose(live -> applyPolicy(locks, live, backoff));
  }

  private CompletableFuture<List<Bytes>> applyPolicy(
      List<LockInfo> locks, List<LockInfo> live, Backoff backoff) {
    if (mayHaveCommitted(live)) {
      return backoff
          .pause(BackoffKind.LOCK, LockResolver.describe(live))
          .thenApply(paused -> List.of());
    }
    if (live.isEmpty() || policy.skipLocked()) {
      return backoff
          .requireTimeLeft(BackoffKind.LOCK, LockResolver.describe(locks))
          .thenApply(inTime -> keysOf(live));
    }
    return pause(live).thenApply(paused -> List.of());
  }

  /**
   * An async commit is acknowledged while it still holds its locks. They are released at once, or
   * can be resolved after the short lock TTL, so they cause neither a failure nor a skipped key.
   */
  private boolean mayHaveCommitted(List<LockInfo> live) {
    if (live.stream().noneMatch(LockInfo::getUseAsyncCommit)) {
      return false;
    }
    TimeSource time = calls.environment().time();
    if (commitDeadline == null) {
      commitDeadline = Deadline.after(calls.options().locks().ttl().multipliedBy(2), time);
    }
    return !commitDeadline.isExpired(time);
  }

  private CompletableFuture<Void> pause(List<LockInfo> live) {
    Duration timeout = policy.timeout().orElseThrow();
    if (timeout.isZero()) {
      throw new LockConflictException(
          ErrorCode.LOCK_NOT_AVAILABLE,
          "Could not acquire a lock without waiting: " + LockResolver.describe(live));
    }
    if (deadline.isExpired(calls.environment().time())) {
      throw new LockConflictException(
          ErrorCode.LOCK_WAIT_TIMEOUT,
          "Timed out after "
              + timeout.toMillis()
              + " ms waiting for a lock: "
              + LockResolver.describe(live));
    }
    CompletableFuture<Void> over = new CompletableFuture<>();
    calls.loop().schedule(PAUSE, () -> over.complete(null));
    return over;
  }

  private static List<Bytes> keysOf(List<LockInfo> locks) {
    return locks.stream().map(lock -> Wire.of(lock.getKey())).toList();
  }
}
