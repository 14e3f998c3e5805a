package io.arrowraft.pd.tso;

import io.arrowraft.keys.Timestamps;
import java.util.OptionalLong;

/**
 * The arithmetic of the oracle, without clock, storage or waiting.
 *
 * <p>The caller saves the limit that {@link #tick} asks for, reports it by {@link #saved}, and asks
 * again later when {@link #allocate} has nothing to give.
 */
public final class TimestampOracle {
  /** How many times slower than the ticks time goes on while the clock is behind it. */
  private static final int SLOWNESS = 2;

  /** Requests up to this count may use the capacity that larger requests must leave. */
  static final int SMALL_COUNT_MAX = 1_024;

  private final TimestampWindow window;
  private boolean serving;
  // The next timestamp is (physical, logical); everything below it may have been given out.
  private long physical;
  private int logical;

  /**
   * The physical part as ticks alone would have advanced it. Allocation can move {@link #physical}
   * at most one tick ahead of it, so demand cannot speed up cluster time.
   */
  private long paced;

  private long durableLimit;
  private long requestedLimit;

  public TimestampOracle(TimestampWindow window) {
    this.window = window;
  }

  /**
   * Begins a leadership.
   *
   * @param foundLimit the durable limit of whoever led before, in milliseconds; 0 at the first
   *     start
   * @param now the clock, in milliseconds since the epoch
   * @return the limit to save before the first timestamp can be given
   */
  public long lead(long foundLimit, long now) {
    serving = true;
    physical = Math.max(now, foundLimit);
    logical = 0;
    durableLimit = foundLimit;
    paced = physical;
    requestedLimit = physical + window.ahead().toMillis();
    return requestedLimit;
  }

  /** Ends the leadership at once; the next one begins with {@link #lead}. */
  public void resign() {
    serving = false;
  }

  /** Whether timestamps may be given at all. */
  public boolean serving() {
    return serving;
  }

  /** Takes note that {@code limit} is durable. */
  public void saved(long limit) {
    durableLimit = Math.max(durableLimit, limit);
  }

  /** Takes note that the save asked for has failed, so that the next tick asks again. */
  public void saveFailed() {
    requestedLimit = durableLimit;
  }

  /**
   * Follows the clock. Where the clock is behind what has been given out, be it that it was set
   * back or that leaders changed often, time goes on at half its pace until the clock has caught
   * up: if it stood still, no lock of a client that died would expire.
   *
   * @param now milliseconds since the epoch
   * @return a limit to save, if it is time and none is being saved
   */
  public OptionalLong tick(long now) {
    if (!serving) {
      return OptionalLong.empty();
    }
    if (now > paced && now < durableLimit) {
      paced = now;
    } else if (now < paced && paced + slowTick() < durableLimit) {
      paced += slowTick();
    }
    if (paced > physical) {
      physical = paced;
      logical = 0;
    }
    long ahead = Math.max(now, physical);
    boolean saving = requestedLimit > durableLimit;
    if (saving || durableLimit - ahead > window.refill().toMillis()) {
      return OptionalLong.empty();
    }
    requestedLimit = ahead + window.ahead().toMillis();
    return OptionalLong.of(requestedLimit);
  }

  private long slowTick() {
    return window.tick().toMillis() / SLOWNESS;
  }

  /**
   * Gives out {@code count} timestamps that follow one another in their logical part.
   *
   * @return the last of them, or empty if they have to wait for the window or for the next tick
   * @throws IllegalArgumentException if {@code count} is not between 1 and {@link
   *     Timestamps#LOGICAL_COUNT}
   * @throws IllegalStateException if this member does not lead
   */
  public OptionalLong allocate(int count) {
    if (count < 1 || count > Timestamps.LOGICAL_COUNT) {
      throw new IllegalArgumentException(
          "count of timestamps is "
              + count
              + ", must be between 1 and "
              + Timestamps.LOGICAL_COUNT);
    }
    if (!serving) {
      throw new IllegalStateException("timestamps were asked of a member that does not lead");
    }
    long lead = window.tick().toMillis();
    long physicalMax = paced + (count <= SMALL_COUNT_MAX ? lead : lead / 2);
    boolean exhausted = logical + count > Timestamps.LOGICAL_COUNT;
    if (physical + (exhausted ? 1 : 0) > physicalMax) {
      return OptionalLong.empty();
    }
    if (logical + count > Timestamps.LOGICAL_COUNT && physical + 1 < durableLimit) {
      physical++;
      logical = 0;
    }
    if (logical + count > Timestamps.LOGICAL_COUNT || physical >= durableLimit) {
      return OptionalLong.empty();
    }
    logical += count;
    return OptionalLong.of(Timestamps.of(physical, logical - 1));
  }
}
