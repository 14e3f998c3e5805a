package io.arrowraft.kv.retry;

import io.arrowraft.runtime.TimeSource;
import java.time.Duration;

/**
 * Congestion control for the batch writes of one client, by additive increase and multiplicative
 * decrease. The window is the amount of data that one write may have in flight, in units of a
 * full-sized request. Overload first reduces the number of concurrent requests. Once the window is
 * smaller than one request, overload reduces the request size.
 */
public final class WriteWindow {
  private static final double MIN = 1.0 / 32;
  private static final double GROWTH_BELOW_ONE = 1.125;

  /**
   * Minimum time between decreases, so that concurrent requests rejected together count as one
   * signal.
   */
  private static final Duration DECREASE_INTERVAL = Duration.ofMillis(50);

  private final TimeSource time;
  private final int max;
  private double window;
  private long decreasedNanos;

  WriteWindow(TimeSource time, int requestsMax) {
    this.time = time;
    this.max = requestsMax;
    this.window = requestsMax;
    this.decreasedNanos = time.nanos() - DECREASE_INTERVAL.toNanos();
  }

  /** Returns the number of requests that a write may have in flight. */
  public int requests() {
    return Math.max(1, (int) window);
  }

  /** Scales the normal request limit {@code full}, in bytes or keys, to the current window. */
  public int scaled(int full) {
    return Math.max(1, (int) (full * Math.min(1, window)));
  }

  public void onAccepted() {
    window = Math.min(max, window < 1 ? window * GROWTH_BELOW_ONE : window + 1 / window);
  }

  void onOverload() {
    long now = time.nanos();
    if (now - decreasedNanos >= DECREASE_INTERVAL.toNanos()) {
      decreasedNanos = now;
      window = Math.max(MIN, window / 2);
    }
  }
}
