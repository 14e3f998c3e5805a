package io.arrowraft.function.time;

import static io.arrowraft.function.time.Micros.DAY;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Arrays;

/**
 * A direct-mapped cache of a zone's offsets. It divides time into periods of about three days. If
 * no transition is within a day of a period, one offset applies to all of its instants and local
 * times. The slots cover nine consecutive years, so the rows need not be ordered by time.
 */
final class StableOffsets {
  /** The result for a time that the caller must look up in the rules. */
  static final int UNKNOWN = Integer.MIN_VALUE;

  private static final int SLOTS = 1024;
  static final long HEAP_BYTES = 2L * SLOTS * Integer.BYTES;

  /** The base-2 logarithm of a period's microseconds. */
  private static final int PERIOD_BITS = 38;

  private static final int NO_PERIOD = Integer.MIN_VALUE;

  /** Keeps a statement on a few rows from allocating the slots. */
  private static final int UNCACHED_LOOKUPS = 64;

  private final ZoneRules rules;
  private final int fixedSeconds;
  private int lookups;
  private int[] periods = {};
  private int[] offsetSeconds = {};

  StableOffsets(ZoneRules rules) {
    this.rules = rules;
    this.fixedSeconds =
        rules.isFixedOffset() ? rules.getOffset(Instant.EPOCH).getTotalSeconds() : UNKNOWN;
  }

  /** Returns the offset in seconds for an instant or a local time, or {@link #UNKNOWN}. */
  int secondsAround(long micros) {
    if (fixedSeconds != UNKNOWN) {
      return fixedSeconds;
    }
    if (periods.length == 0) {
      countUncachedLookup();
      return UNKNOWN;
    }
    int period = (int) (micros >> PERIOD_BITS);
    int slot = period & (SLOTS - 1);
    if (periods[slot] != period) {
      offsetSeconds[slot] = secondsThroughout(period);
      periods[slot] = period;
    }
    return offsetSeconds[slot];
  }

  private void countUncachedLookup() {
    if (++lookups == UNCACHED_LOOKUPS) {
      offsetSeconds = new int[SLOTS];
      periods = new int[SLOTS];
      Arrays.fill(periods, NO_PERIOD);
    }
  }

  private int secondsThroughout(long period) {
    Instant from =
        Instant.EPOCH.plus(period << PERIOD_BITS, ChronoUnit.MICROS).minus(1, ChronoUnit.DAYS);
    Instant to = from.plus((1L << PERIOD_BITS) + 2 * DAY, ChronoUnit.MICROS);
    ZoneOffsetTransition next = rules.nextTransition(from);
    return next == null || next.getInstant().isAfter(to)
        ? rules.getOffset(from).getTotalSeconds()
        : UNKNOWN;
  }
}
