package io.arrowraft.runtime;

import java.time.Duration;
import java.util.Optional;

/** Limits the number of log lines per second and counts the suppressed ones. Thread-safe. */
public final class LogLineRateLimiter {
  private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

  private final int perSecond;
  private final TimeSource time;
  private long secondBegan;
  private int taken;
  private long suppressed;

  public LogLineRateLimiter(int perSecond, TimeSource time) {
    this.perSecond = perSecond;
    this.time = time;
    this.secondBegan = time.nanos();
  }

  /**
   * Acquires a permit to log one line. Returns the number of lines suppressed since the last logged
   * line, or empty if this line must be suppressed.
   */
  public synchronized Optional<Long> take() {
    long now = time.nanos();
    if (now - secondBegan >= SECOND_NANOS) {
      secondBegan = now;
      taken = 0;
    }
    if (taken >= perSecond) {
      suppressed++;
      return Optional.empty();
    }
    taken++;
    long before = suppressed;
    suppressed = 0;
    return Optional.of(before);
  }
}
