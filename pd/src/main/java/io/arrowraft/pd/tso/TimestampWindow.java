package io.arrowraft.pd.tso;

import io.arrowraft.runtime.Durations;
import java.time.Duration;

/**
 * Timing settings of the timestamp oracle.
 *
 * @param ahead how far ahead of the clock the durable limit is set
 * @param refill the limit is renewed when it is no more than this far ahead
 * @param tick interval at which the physical part is advanced to the clock
 */
public record TimestampWindow(Duration ahead, Duration refill, Duration tick) {
  public TimestampWindow {
    if (tick.isNegative() || tick.isZero()) {
      throw new IllegalArgumentException(
          "The timestamp tick must be positive, but is " + Durations.format(tick));
    }
    if (refill.compareTo(tick.multipliedBy(2)) < 0) {
      throw new IllegalArgumentException(
          "The timestamp window must be renewed at least two ticks before it ends: refill "
              + Durations.format(refill)
              + ", tick "
              + Durations.format(tick));
    }
    if (ahead.compareTo(refill.multipliedBy(2)) < 0) {
      throw new IllegalArgumentException(
          "The timestamp window must be at least twice its renewal threshold: ahead "
              + Durations.format(ahead)
              + ", refill "
              + Durations.format(refill));
    }
  }

  /**
   * Returns the defaults: a limit four seconds ahead, renewed when two seconds remain, and ticks of
   * 50 ms.
   */
  public static TimestampWindow defaults() {
    return new TimestampWindow(Duration.ofSeconds(4), Duration.ofSeconds(2), Duration.ofMillis(50));
  }
}
