package io.arrowraft.kv.retry;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.runtime.Deadline;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * Retry state of one operation, or of one of its concurrent branches: the deadline, the number of
 * backoffs by cause, and whether any attempt has an unknown outcome.
 */
public final class Backoff {
  private final Retries retries;
  private final TimeBudget budget;
  private final Map<BackoffKind, Integer> attempts = new EnumMap<>(BackoffKind.class);
  private final OperationTrace trace;
  private final Cancellation cancellation;
  private String lostRequest;
  private boolean throttled;
  private boolean stale;

  /** The lock that caused the latest backoff; null if that had another cause. */
  private String awaitedLock;

  Backoff(Retries retries, TimeBudget budget) {
    this(retries, budget, new OperationTrace(), new Cancellation());
  }

  private Backoff(
      Retries retries, TimeBudget budget, OperationTrace trace, Cancellation cancellation) {
    this.retries = retries;
    this.budget = budget;
    this.trace = trace;
    this.cancellation = cancellation;
  }

  /**
   * Returns a backoff for a concurrent branch of the operation. It shares the deadline and inherits
   * the record of any lost response, but counts its retries separately.
   */
  public Backoff fork() {
    Backoff branch = new Backoff(retries, budget, trace, cancellation);
    branch.lostRequest = lostRequest;
    branch.throttled = throttled;
    branch.stale = stale;
    return branch;
  }

  /**
   * Returns a branch whose writes are throttled by the client's {@link WriteWindow}, unless the
   * operation's {@link OverloadPolicy} is {@code NONE}.
   */
  public Backoff forkThrottled() {
    Backoff branch = fork();
    branch.throttled = budget.overloadPolicy() != OverloadPolicy.NONE;
    return branch;
  }

  /**
   * Returns the congestion window that limits this backoff's write requests, or empty if they are
   * not throttled.
   */
  public Optional<WriteWindow> window() {
    return throttled ? Optional.of(retries.window()) : Optional.empty();
  }

  /** Returns whether this branch sends the data of a batch write, as opposed to its commit. */
  public boolean isBatchData() {
    return throttled && budget.overloadPolicy() == OverloadPolicy.SLOW_STORES;
  }

  /**
   * Records that part of the operation has completed, which may extend the deadline and grow the
   * congestion window.
   */
  public void noteProgress() {
    budget.onProgress();
    window().ifPresent(WriteWindow::onAccepted);
  }

  /** Records that a request timed out. */
  public void noteTimeout() {
    if (budget.overloadPolicy() == OverloadPolicy.SLOW_STORES) {
      noteOverload(Duration.ZERO);
    }
  }

  private void noteOverload(Duration pause) {
    retries.onOverload(pause);
    window().ifPresent(WriteWindow::onOverload);
  }

  /**
   * Returns a backoff with the same deadline and no retry history, for a request shared by several
   * operations. Cancelling this operation does not cancel the shared request.
   */
  public Backoff withoutHistory() {
    return new Backoff(retries, budget, trace, new Cancellation());
  }

  /** Names the caller in all requests of the operation, and returns this backoff. */
  public Backoff onBehalfOf(String caller) {
    trace.setCaller(caller);
    return this;
  }

  /** Sets whether the reads of this backoff and its later branches are stale, and returns it. */
  public Backoff stale(boolean stale) {
    this.stale = stale;
    return this;
  }

  public boolean isStale() {
    return stale;
  }

  /** Returns whether this is a stale read of which no branch has had to back off. */
  public boolean isFirstStaleAttempt() {
    return stale && !trace.hasWaited();
  }

  /** Returns the trace of the operation so far, across all its branches. */
  public OperationTrace trace() {
    return trace;
  }

  /** Cancels the operation: in-flight calls are cancelled and no new ones start. */
  public void cancel() {
    cancellation.cancel();
  }

  public boolean isCancelled() {
    return cancellation.isCancelled();
  }

  /** Cancels {@code call} when the operation is cancelled. */
  public void follow(CompletableFuture<?> call) {
    cancellation.follow(call);
  }

  public Deadline deadline() {
    return budget.deadline();
  }

  /**
   * Returns the timeout for one attempt: the given maximum or the time until the deadline,
   * whichever is less.
   */
  public Duration attemptTimeout(Duration maxTimeout) {
    Duration left = deadline().remaining(retries.time());
    Duration minimum = Duration.ofMillis(1);
    Duration bounded = left.compareTo(maxTimeout) < 0 ? left : maxTimeout;
    return bounded.compareTo(minimum) < 0 ? minimum : bounded;
  }

  /**
   * Backs off before the next attempt. Fails immediately if the backoff would run past the
   * deadline.
   */
  public CompletableFuture<Void> pause(BackoffKind kind, String reason) {
    return pause(kind, reason, Duration.ZERO);
  }

  /** Same as {@link #pause(BackoffKind, String)}, with a minimum delay. */
  public CompletableFuture<Void> pause(BackoffKind kind, String reason, Duration minimum) {
    if (cancellation.isCancelled()) {
      return CompletableFuture.failedFuture(cancelled(reason));
    }

    int attempt = attempts.merge(kind, 1, Integer::sum) - 1;
    Duration wait = retries.jittered(kind.ceiling(attempt));
    if (wait.compareTo(minimum) < 0) {
      wait = minimum;
    }
    if (kind == BackoffKind.SERVER_BUSY && budget.overloadPolicy() != OverloadPolicy.NONE) {
      noteOverload(wait);
    }
    budget.beforeRetry(wait);
    if (wait.compareTo(deadline().remaining(retries.time())) >= 0) {
      return CompletableFuture.failedFuture(exhausted(kind, reason));
    }
    awaitedLock = kind == BackoffKind.LOCK ? reason : null;
    retries.count(kind);
    trace.waited(kind, wait);
    CompletableFuture<Void> over = new CompletableFuture<>();
    retries.loop().schedule(wait, () -> over.complete(null));
    return over;
  }

  /**
   * Fails if the deadline has passed or the operation is cancelled. Ensures that retry loops
   * without a backoff terminate.
   */
  public CompletableFuture<Void> requireTimeLeft(BackoffKind kind, String reason) {
    if (cancellation.isCancelled()) {
      return CompletableFuture.failedFuture(cancelled(reason));
    }
    budget.beforeRetry(Duration.ZERO);
    return deadline().isExpired(retries.time())
        ? CompletableFuture.failedFuture(exhausted(kind, reason))
        : CompletableFuture.completedFuture(null);
  }

  /** Records that a request got no response and may have been executed. */
  public void noteLostRequest(String what) {
    lostRequest = what;
  }

  /**
   * Clears the record of a lost response, after a later response has shown whether the request was
   * executed.
   */
  public void outcomeIsKnown() {
    lostRequest = null;
  }

  public boolean isOutcomeUnknown() {
    return lostRequest != null;
  }

  /**
   * Returns the failure to report for a write: {@code failure} itself, or an {@link
   * OutcomeUnknownException} if an earlier attempt may have been executed.
   */
  public Throwable writeFailure(Throwable failure) {
    if (lostRequest == null
        || !(failure instanceof RoutingException
            || failure instanceof OverloadedException
            || failure instanceof LockConflictException)) {
      return failure;
    }
    return new OutcomeUnknownException(
        ErrorCode.OUTCOME_UNKNOWN,
        "The write may have taken effect: "
            + lostRequest
            + ". Retries failed until the deadline: "
            + failure.getMessage(),
        failure);
  }

  /** Returns the exception to throw when an operation has been cancelled. */
  public static CancellationException cancelled(String reason) {
    return new CancellationException("The operation was cancelled: " + reason);
  }

  private ArrowraftException exhausted(BackoffKind kind, String reason) {
    if (budget.isStalled()) {
      return new OverloadedException(
          ErrorCode.STALLED,
          "The cluster is overloaded and the operation made no progress for %d s. Last error: %s"
              .formatted(budget.stallTimeout().toSeconds(), reason));
    }
    if (awaitedLock != null
        && (kind == BackoffKind.STORE_UNREACHABLE || kind == BackoffKind.PLACEMENT)) {
      // The wait for the lock left the last request too little time.
      return exhausted(BackoffKind.LOCK, awaitedLock + ". Last error: " + reason);
    }
    return switch (kind) {
      case NOT_LEADER, REGION_MOVED, STORE_UNREACHABLE, NOT_READY ->
          new RoutingException(
              ErrorCode.REGION_UNAVAILABLE,
              "No replica served the request before its deadline: " + reason);
      case NO_LEARNER ->
          new RoutingException(
              ErrorCode.LEARNER_UNAVAILABLE,
              "No columnar learner served the read before its deadline: " + reason);
      case PLACEMENT ->
          new RoutingException(
              ErrorCode.PLACEMENT_UNREACHABLE,
              "Timed out waiting for the placement driver: " + reason);
      case SERVER_BUSY ->
          new OverloadedException(
              ErrorCode.SERVER_BUSY, "The stores were still busy at the deadline: " + reason);
      case LOCK ->
          new LockConflictException(
              ErrorCode.LOCK_WAIT_TIMEOUT, "Timed out waiting for a lock: " + reason);
      case CONFLICT ->
          new TransactionAbortedException(
              ErrorCode.WRITE_CONFLICT,
              "The transaction still had write conflicts at its deadline: " + reason);
    };
  }
}
