package io.arrowraft.runtime;

import java.time.Duration;

/**
 * An instant on a node's monotonic clock by which an operation must complete.
 *
 * @param atNanos the instant, on the scale of {@link TimeSource#nanos()}
 */
public record Deadline(long atNanos) {
  /**
   * The maximum timeout: effectively infinite (146 years), but small enough that differences do not
   * overflow.
   */
  private static final long NEVER_NANOS = Long.MAX_VALUE / 2;

  /** Returns the deadline that is {@code timeout} from now. */
  public static Deadline after(Duration timeout, TimeSource time) {
    return new Deadline(time.nanos() + Math.min(NEVER_NANOS, saturatedNanos(timeout)));
  }

  /** Returns the remaining time, or zero if the deadline has passed. */
  public Duration remaining(TimeSource time) {
    return Duration.ofNanos(Math.max(0, atNanos - time.nanos()));
  }

  public boolean isExpired(TimeSource time) {
    return isExpired(time.nanos());
  }

  /**
   * Returns whether the deadline has passed at {@code nowNanos}. Allows checking many deadlines
   * with one clock read.
   */
  public boolean isExpired(long nowNanos) {
    return atNanos - nowNanos <= 0;
  }

  /** Returns the earlier of the two deadlines. */
  public Deadline min(Deadline other) {
    return atNanos - other.atNanos <= 0 ? this : other;
  }

  private static long saturatedNanos(Duration duration) {
    try {
      return duration.toNanos();
    } catch (ArithmeticException beyondLong) {
      return NEVER_NANOS;
    }
  }
}
