package io.arrowraft.server.split;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.Durations;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.StoreSettings;
import java.time.Duration;

/**
 * Thresholds for load-based region splits.
 *
 * @param requestsPerSecond read or write request rate at which a region is hot; 0 disables
 *     load-based splits
 * @param tableRequestsPerSecond request rate at which a table gets its own region, after twice the
 *     sustained period; 0 disables these splits
 * @param bytesPerSecond read or write throughput at which a region is hot
 * @param sustained how long a region must stay hot before it is split
 * @param interval how often the load is measured
 */
public record LoadSplitConfig(
    long requestsPerSecond,
    long tableRequestsPerSecond,
    long bytesPerSecond,
    Duration sustained,
    Duration interval) {
  public LoadSplitConfig {
    if (requestsPerSecond < 0 || bytesPerSecond < 1) {
      throw new IllegalArgumentException(
          "requestsPerSecond must not be negative and bytesPerSecond must be positive:"
              + " requestsPerSecond="
              + requestsPerSecond
              + ", bytesPerSecond="
              + bytesPerSecond);
    }
    if (interval.isZero() || interval.isNegative() || sustained.compareTo(interval) < 0) {
      throw new IllegalArgumentException(
          "Load split timing must satisfy 0 < interval <= sustained, but is "
              + Durations.format(interval)
              + ", "
              + Durations.format(sustained));
    }
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static LoadSplitConfig defaults() {
    return from(StoreSettings.fixed());
  }

  public static LoadSplitConfig from(Configuration settings) {
    return new LoadSplitConfig(
        settings.get(RaftSettings.SPLIT_QPS),
        settings.get(RaftSettings.SPLIT_TABLE_QPS),
        settings.get(RaftSettings.SPLIT_BYTE_RATE),
        Duration.ofSeconds(10),
        Duration.ofSeconds(1));
  }

  boolean isOn() {
    return requestsPerSecond > 0;
  }

  boolean isBusy(double requests) {
    return tableRequestsPerSecond > 0 && requests >= tableRequestsPerSecond;
  }

  boolean isHot(double requests, double bytes) {
    return requests >= requestsPerSecond || bytes >= bytesPerSecond;
  }
}
