package io.arrowraft.client.retry;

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
 * The retries of one operation, or of one of its concurrent branches: when it must end, how often
 * it has waited and why, and whether an attempt went out whose outcome never became known.
 */
public final class Backoff {
  private final Retries retries;
  private final TimeBudget budget;
  private final Map<BackoffKind, Integer> attempts = new EnumMap<>(BackoffKind.class);
  private final OperationTrace trace;
  private final Cancellation cancellation;
  private String lostRequest;
  private boolean throttled;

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

  /** A branch with the same deadline and past that counts for itself from here on. */
  public Backoff fork() {
    Backoff branch = new Backoff(retries, budget, trace, cancellation);
    branch.lostRequest = lostRequest;
    branch.throttled = throttled;
    return branch;
  }

  /** A branch whose writes follow the client's {@link WriteWindow}, if the operation is patient. */
  public Backoff forkThrottled() {
    Backoff branch = fork();
    branch.throttled = budget.patience() != Patience.NONE;
    return branch;
  }

  /** The window that limits the requests of this branch; empty if it is not throttled. */
  public Optional<WriteWindow> window() {
    return throttled ? Optional.of(retries.window()) : Optional.empty();
  }

  /** Records that a part of the operation is done. */
  public void noteProgress() {
    budget.onProgress();
    window().ifPresent(WriteWindow::onAccepted);
  }

  /** Records that a request timed out. */
  public void noteTimeout() {
    if (budget.patience() == Patience.SLOW_STORES) {
      noteOverload(Duration.ZERO);
    }
  }

  private void noteOverload(Duration pause) {
    retries.onOverload(pause);
    window().ifPresent(WriteWindow::onOverload);
  }

  /**
   * One with the same deadline and no past, for a request that several operations share: it goes on
   * when this operation is cancelled.
   */
  public Backoff afresh() {
    return new Backoff(retries, budget, trace, new Cancellation());
  }

  /** What the operation has come to so far, in all its branches. */
  public OperationTrace trace() {
    return trace;
  }

  /** Nobody wants the result any more: what runs is cancelled, and nothing is begun. */
  public void cancel() {
    cancellation.lose();
  }

  public boolean isCancelled() {
    return cancellation.isLost();
  }

  /** Cancels {@code call} when the operation is cancelled. */
  public void follow(CompletableFuture<?> call) {
    cancellation.follow(call);
  }

  public Deadline deadline() {
    return budget.deadline();
  }

  /** How long one attempt may take: {@code most}, or what is left if that is less. */
  public Duration attemptTimeout(Duration most) {
    Duration left = deadline().remaining(retries.time());
    Duration least = Duration.ofMillis(1);
    Duration bounded = left.compareTo(most) < 0 ? left : most;
    return bounded.compareTo(least) < 0 ? least : bounded;
  }

  /** Waits before another attempt, or fails if the deadline is nearer than the wait. */
  public CompletableFuture<Void> pause(BackoffKind kind, String reason) {
    return pause(kind, reason, Duration.ZERO);
  }

  /** As {@link #pause(BackoffKind, String)}, but not shorter than {@code least}. */
  public CompletableFuture<Void> pause(BackoffKind kind, String reason, Duration least) {
    if (cancellation.isLost()) {
      return CompletableFuture.failedFuture(cancelled(reason));
    }

    int attempt = attempts.merge(kind, 1, Integer::sum) - 1;
    Duration wait = retries.jittered(kind.ceiling(attempt));
    if (wait.compareTo(least) < 0) {
      wait = least;
    }
    if (kind == BackoffKind.SERVER_BUSY && budget.patience() != Patience.NONE) {
      noteOverload(wait);
    }
    budget.beforeRetry(wait);
    if (wait.compareTo(deadline().remaining(retries.time())) >= 0) {
      return CompletableFuture.failedFuture(exhausted(kind, reason));
    }
    retries.count(kind);
    trace.waited(kind, wait);
    CompletableFuture<Void> over = new CompletableFuture<>();
    retries.loop().schedule(wait, () -> over.complete(null));
    return over;
  }

  /**
   * Fails if the deadline has passed or nobody wants the result: for repetitions that need no wait,
   * so that they end.
   */
  public CompletableFuture<Void> requireTimeLeft(BackoffKind kind, String reason) {
    if (cancellation.isLost()) {
      return CompletableFuture.failedFuture(cancelled(reason));
    }
    budget.beforeRetry(Duration.ZERO);
    return deadline().isExpired(retries.time())
        ? CompletableFuture.failedFuture(exhausted(kind, reason))
        : CompletableFuture.completedFuture(null);
  }

  /** Remembers that a request may have been carried out although no answer came. */
  public void noteLostRequest(String what) {
    lostRequest = what;
  }

  /** Forgets it: a later answer has told the outcome. */
  public void outcomeIsKnown() {
    lostRequest = null;
  }

  public boolean isOutcomeUnknown() {
    return lostRequest != null;
  }

  /**
   * The failure to report for a write: {@code failure} itself, or {@link OutcomeUnknownException}
   * if an earlier attempt may have been carried out.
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
        "the write may have taken effect: "
            + lostRequest
            + ", and until the deadline: "
            + failure.getMessage(),
        failure);
  }

  /** For who finds the operation cancelled before its next step. */
  public static CancellationException cancelled(String reason) {
    return new CancellationException("the operation was cancelled: " + reason);
  }

  private ArrowraftException exhausted(BackoffKind kind, String reason) {
    if (budget.isStalled()) {
      return new OverloadedException(
          ErrorCode.STALLED,
          "the cluster is overloaded and the operation made no progress for %d s; the last error was: %s"
              .formatted(budget.stallTimeout().toSeconds(), reason));
    }
    return switch (kind) {
      case NOT_LEADER, REGION_MOVED, STORE_UNREACHABLE, NOT_READY ->
          new RoutingException(
              ErrorCode.REGION_UNAVAILABLE, "no replica served the request in time: " + reason);
      case NO_LEARNER ->
          new RoutingException(
              ErrorCode.LEARNER_UNAVAILABLE,
              "no columnar learner served the read in time: " + reason);
      case PLACEMENT ->
          new RoutingException(
              ErrorCode.PLACEMENT_UNREACHABLE,
              "the placement driver did not answer in time: " + reason);
      case SERVER_BUSY ->
          new OverloadedException(ErrorCode.SERVER_BUSY, "stores stayed busy: " + reason);
      case LOCK ->
          new LockConflictException(ErrorCode.LOCK_WAIT_TIMEOUT, "a key stayed locked: " + reason);
      case CONFLICT ->
          new TransactionAbortedException(
              ErrorCode.WRITE_CONFLICT, "the transaction lost against others again: " + reason);
    };
  }
}
