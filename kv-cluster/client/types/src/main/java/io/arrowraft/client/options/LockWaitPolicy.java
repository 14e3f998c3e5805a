package io.arrowraft.client.options;

import io.arrowraft.runtime.Durations;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Specifies what a locking read of a pessimistic transaction does when another transaction holds
 * the lock. If the call fails because of this policy, the transaction remains usable.
 *
 * @param timeout the longest wait for a lock, from zero to 24 hours; empty to use the transaction's
 *     lock timeout
 * @param skipLocked whether to omit locked rows instead of failing; requires a timeout of zero
 */
public record LockWaitPolicy(Optional<Duration> timeout, boolean skipLocked) {
  private static final Duration TIMEOUT_MAX = Duration.ofHours(24);

  /** Waits for up to the transaction's lock timeout, then fails with {@code LOCK_WAIT_TIMEOUT}. */
  public static final LockWaitPolicy WAIT = new LockWaitPolicy(Optional.empty(), false);

  /** Fails immediately with {@code LOCK_NOT_AVAILABLE}, like SQL's {@code NOWAIT}. */
  public static final LockWaitPolicy NOWAIT = waitAtMost(Duration.ZERO);

  /** Omits the rows that other transactions have locked, like SQL's {@code SKIP LOCKED}. */
  public static final LockWaitPolicy SKIP_LOCKED =
      new LockWaitPolicy(Optional.of(Duration.ZERO), true);

  /** Validates the timeout. */
  public LockWaitPolicy {
    Objects.requireNonNull(timeout, "timeout");
    if (timeout.filter(wait -> wait.isNegative() || wait.compareTo(TIMEOUT_MAX) > 0).isPresent()) {
      throw new IllegalArgumentException(
          "A lock timeout must be between 0 and "
              + Durations.format(TIMEOUT_MAX)
              + ", but was "
              + Durations.format(timeout.get()));
    }
    if (skipLocked && timeout.filter(Duration::isZero).isEmpty()) {
      throw new IllegalArgumentException("skipLocked requires a timeout of zero");
    }
  }

  /**
   * Returns a policy that waits for up to {@code timeout}, then fails with {@code
   * LOCK_WAIT_TIMEOUT}. A timeout of zero is the same as {@link #NOWAIT}.
   */
  public static LockWaitPolicy waitAtMost(Duration timeout) {
    return new LockWaitPolicy(Optional.of(timeout), false);
  }
}
