package io.arrowraft.client.options;

import io.arrowraft.runtime.Durations;
import java.time.Duration;

/** Validation helpers whose error messages include the name of the option. */
final class Checks {
  private Checks() {}

  static void positive(String name, Duration value) {
    if (value.isZero() || value.isNegative()) {
      throw new IllegalArgumentException(
          name + " must be positive, but was " + Durations.format(value));
    }
  }

  static void positive(String name, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + " must be at least 1, but was " + value);
    }
  }

  static void ordered(String lowName, Duration low, String highName, Duration high) {
    if (low.compareTo(high) > 0) {
      throw new IllegalArgumentException(
          lowName
              + " ("
              + Durations.format(low)
              + ") must not exceed "
              + highName
              + " ("
              + Durations.format(high)
              + ")");
    }
  }
}
