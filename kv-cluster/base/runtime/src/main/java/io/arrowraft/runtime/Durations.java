package io.arrowraft.runtime;

import java.time.Duration;

/** Formats durations for messages and settings. {@link Duration#toString} would print PT20S. */
public final class Durations {
  private Durations() {}

  /** Formats whole milliseconds, omitting units that are zero: 90 minutes is {@code 1h30m}. */
  public static String format(Duration duration) {
    String text =
        part(duration.toHours(), "h")
            + part(duration.toMinutesPart(), "m")
            + part(duration.toSecondsPart(), "s")
            + part(duration.toMillisPart(), "ms");
    return duration.isNegative() ? "-" + format(duration.negated()) : text.isEmpty() ? "0s" : text;
  }

  private static String part(long amount, String unit) {
    return amount == 0 ? "" : amount + unit;
  }
}
