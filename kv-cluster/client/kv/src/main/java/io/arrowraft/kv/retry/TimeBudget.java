package io.arrowraft.kv.retry;

import io.arrowraft.runtime.Deadline;
import java.time.Duration;

/**
 * The deadline that all branches of one operation share.
 *
 * <p>Unless the overload policy is {@code NONE}, the timeout restarts whenever the operation makes
 * progress. It also restarts while the cluster is overloaded, but only until the stall timeout has
 * passed without progress. A cluster that is down, as opposed to overloaded, therefore still fails
 * the operation after one timeout.
 */
final class TimeBudget {
  private final Retries retries;
  private final Duration timeout;
  private final OverloadPolicy overloadPolicy;
  private final Duration stallTimeout;
  private final long startNanos;
  private Deadline deadline;
  private long progressNanos;
  private boolean overloaded;

  TimeBudget(
      Retries retries, Duration timeout, OverloadPolicy overloadPolicy, Duration stallTimeout) {
    this.retries = retries;
    this.timeout = timeout;
    this.overloadPolicy = overloadPolicy;
    this.stallTimeout = stallTimeout.compareTo(timeout) > 0 ? stallTimeout : timeout;
    this.deadline = Deadline.after(timeout, retries.time());
    this.startNanos = retries.time().nanos();
    this.progressNanos = startNanos;
  }

  Deadline deadline() {
    return deadline;
  }

  OverloadPolicy overloadPolicy() {
    return overloadPolicy;
  }

  void onProgress() {
    if (overloadPolicy != OverloadPolicy.NONE) {
      progressNanos = retries.time().nanos();
      overloaded = false;
      moveTo(Deadline.after(timeout, retries.time()));
    }
  }

  /**
   * Extends the deadline if the cluster is overloaded. Overload seen by another operation also
   * counts, because it delays lock release and elections.
   */
  void beforeRetry(Duration pause) {
    if (overloadPolicy != OverloadPolicy.NONE
        && retries.wasOverloadedWithin(timeout.dividedBy(2))) {
      overloaded = true;
      moveTo(Deadline.after(pause.plus(timeout), retries.time()).min(stallDeadline()));
    }
  }

  private void moveTo(Deadline later) {
    deadline = later;
    if (retries.time().nanos() - startNanos > timeout.toNanos() / 2) {
      retries.onExtended(later);
    }
  }

  private Deadline stallDeadline() {
    return new Deadline(progressNanos + stallTimeout.toNanos());
  }

  /**
   * Returns whether overload has extended the deadline to its limit, which is one stall timeout
   * after the last progress.
   */
  boolean isStalled() {
    return overloaded && deadline.equals(stallDeadline());
  }

  Duration stallTimeout() {
    return stallTimeout;
  }
}
