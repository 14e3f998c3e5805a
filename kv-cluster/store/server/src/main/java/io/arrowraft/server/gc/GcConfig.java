package io.arrowraft.server.gc;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.Durations;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.storage.mvcc.GarbageScan;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Objects;

/**
 * Settings of a store's garbage collection.
 *
 * @param interval how often the placement driver is polled and regions are checked
 * @param regionsAtOnce number of regions whose locks are resolved concurrently
 * @param callTimeout timeout of a request to another store
 * @param page limits on how much one command removes
 * @param removalsPerSecond maximum number of records removed per second
 * @param garbageRatio fraction of a region's versions that may be garbage before the region is
 *     collected
 */
@RecordBuilder
public record GcConfig(
    Duration interval,
    int regionsAtOnce,
    Duration callTimeout,
    GarbageScan.Limits page,
    int removalsPerSecond,
    double garbageRatio)
    implements GcConfigBuilder.With {
  public GcConfig {
    Objects.requireNonNull(page, "page");
    if (interval.isZero() || interval.isNegative()) {
      throw new IllegalArgumentException(
          "interval must be positive, but is " + Durations.format(interval));
    }
    if (callTimeout.isZero() || callTimeout.isNegative()) {
      throw new IllegalArgumentException(
          "callTimeout must be positive, but is " + Durations.format(callTimeout));
    }
    if (regionsAtOnce < 1 || removalsPerSecond < 1) {
      throw new IllegalArgumentException(
          "Garbage collection limits must be positive: regionsAtOnce="
              + regionsAtOnce
              + ", removalsPerSecond="
              + removalsPerSecond);
    }
    if (!(garbageRatio >= 0 && garbageRatio < 1)) {
      throw new IllegalArgumentException(
          "garbageRatio must be at least 0 and less than 1, but is " + garbageRatio);
    }
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static GcConfig defaults() {
    return from(StoreSettings.fixed());
  }

  public static GcConfig from(Configuration settings) {
    return new GcConfig(
        settings.get(StorageSettings.GC_POLL_INTERVAL),
        4,
        Duration.ofSeconds(5),
        new GarbageScan.Limits(512, 10_000),
        settings.get(StorageSettings.GC_RATE),
        settings.get(StorageSettings.GC_GARBAGE_RATIO));
  }
}
