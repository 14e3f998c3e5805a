package io.arrowraft.server.consistency;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.Durations;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.StoreSettings;
import java.time.Duration;

/**
 * Rate of a store's background consistency checks.
 *
 * @param round period in which each region led by this store is checked once, if the rate limit
 *     allows; zero disables background checks
 * @param bytesPerSecond maximum hashing rate of the store for background checks, including checks
 *     started by other stores
 */
public record ConsistencyCheckRate(Duration round, long bytesPerSecond) {

  public ConsistencyCheckRate {
    if (round.isNegative() || bytesPerSecond < 1) {
      throw new IllegalArgumentException(
          "round must not be negative and bytesPerSecond must be positive: "
              + Durations.format(round)
              + ", "
              + bytesPerSecond);
    }
  }

  public static ConsistencyCheckRate from(Configuration settings) {
    return new ConsistencyCheckRate(
        settings.get(RaftSettings.CONSISTENCY_INTERVAL),
        settings.get(RaftSettings.CONSISTENCY_RATE));
  }

  public static ConsistencyCheckRate within(Duration round) {
    return new ConsistencyCheckRate(
        round, StoreSettings.fixed().get(RaftSettings.CONSISTENCY_RATE));
  }

  public boolean isOn() {
    return !round.isZero();
  }

  /** Returns the time needed to hash {@code bytes} at this rate. */
  Duration timeFor(long bytes) {
    return Duration.ofNanos((long) (Math.max(0, bytes) * 1e9 / bytesPerSecond));
  }
}
