package io.arrowraft.server.flow;

import java.time.Duration;

/**
 * Scores how slow a store is, from 1 to 100, modeled on TiKV's slow score. The score rises by up to
 * a factor of two in each interval with slow operations, and falls linearly while there are none.
 * Updated by one thread; readable by any.
 */
public final class SlowScore {
  static final double MAX = 100;

  /** Fraction of slow operations at which the score grows at its maximum rate. */
  private static final double SHARE_FULL = 0.1;

  /** Time for the score to fall from its maximum to its minimum if no operation is slow. */
  private static final Duration RECOVERY = Duration.ofMinutes(5);

  private volatile double value = 1;

  /** Records the operations of an interval and returns the new score. */
  public int update(long operations, long slow, Duration interval) {
    if (slow == 0) {
      value = Math.max(1, value - MAX * interval.toMillis() / RECOVERY.toMillis());
    } else {
      double share = Math.min((double) slow / Math.max(operations, slow), SHARE_FULL) / SHARE_FULL;
      value = Math.min(MAX, value * (1 + share));
    }
    return score();
  }

  /** Returns the current score. */
  public int score() {
    return (int) Math.round(value);
  }
}
