package io.arrowraft.server.consistency;

import io.arrowraft.config.Configuration;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.StoreSettings;
import java.time.Duration;

/**
 * Pace at which a store compares the replicas of its regions by itself.
 *
 * @param round in which each region led here is compared once, if the rate allows; zero: never by
 *     itself
 * @param bytesPerSecond that a store hashes at most, whoever asks in the background
 */
public record ConsistencyPace(Duration round, long bytesPerSecond) {

  public ConsistencyPace {
    if (round.isNegative() || bytesPerSecond < 1) {
      throw new IllegalArgumentException(
          "round must not be negative and bytesPerSecond must be positive: "
              + round
              + ", "
              + bytesPerSecond);
    }
  }

  public static ConsistencyPace from(Configuration settings) {
    return new ConsistencyPace(
        settings.get(RaftSettings.CONSISTENCY_INTERVAL),
        settings.get(RaftSettings.CONSISTENCY_RATE));
  }

  public static ConsistencyPace within(Duration round) {
    return new ConsistencyPace(round, StoreSettings.fixed().get(RaftSettings.CONSISTENCY_RATE));
  }

  public boolean isOn() {
    return !round.isZero();
  }

  /** How long hashing so many bytes takes. */
  Duration timeFor(long bytes) {
    return Duration.ofNanos((long) (Math.max(0, bytes) * 1e9 / bytesPerSecond));
  }
}
