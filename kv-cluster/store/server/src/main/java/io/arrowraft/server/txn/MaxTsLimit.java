package io.arrowraft.server.txn;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StoreSettings;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The upper limit for timestamps in requests: the placement driver's timestamp plus an allowed
 * drift (TiKV's {@code storage.max-ts.max-drift}). A read beyond it would push the maximum read
 * timestamp ({@link MemoryLocks#maxTimestamp}) into the future. Async and one-phase commits would
 * then get timestamps that no reader can see, and their keys could not be written again.
 *
 * <p>The placement driver's timestamp is estimated from the last one fetched plus the elapsed
 * monotonic time. It is refreshed periodically while requests arrive; an idle store does not
 * refresh it. Thread-safe.
 */
public final class MaxTsLimit {
  /** TiKV's {@code storage.max-ts.cache-sync-interval}. */
  private static final Duration SYNC_INTERVAL = Duration.ofSeconds(15);

  private static final Logger LOG = LoggerFactory.getLogger(MaxTsLimit.class);

  private final TimeSource time;
  private final Supplier<? extends CompletionStage<Long>> timestamps;
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private volatile FetchedTimestamp lastFetched;
  private volatile Duration maxDrift = StoreSettings.fixed().get(ServerSettings.MAX_TS_DRIFT);

  /** The physical time of a fetched timestamp, and the monotonic time at which it was received. */
  private record FetchedTimestamp(long physicalMillis, long nanos) {}

  /**
   * Creates the limit and starts fetching the first timestamp.
   *
   * @param timestamps fetches a new timestamp from the placement driver
   */
  public MaxTsLimit(TimeSource time, Supplier<? extends CompletionStage<Long>> timestamps) {
    this.time = time;
    this.timestamps = timestamps;
    refresh(); // Fetch now, so that the first request need not wait.
  }

  /** Returns how far a timestamp may be ahead of the placement driver's. */
  public Duration maxDrift() {
    return maxDrift;
  }

  public void reconfigure(Duration drift) {
    if (drift.isNegative()) {
      throw new IllegalArgumentException(
          "maxDrift must not be negative: " + Durations.format(drift));
    }
    maxDrift = Objects.requireNonNull(drift, "drift");
  }

  /**
   * Returns whether {@code timestamp} is within the locally estimated limit. The placement driver's
   * clock may have jumped ahead, so call {@link #refresh} before rejecting a request.
   */
  public boolean covers(long timestamp) {
    FetchedTimestamp last = lastFetched;
    if (last == null) {
      return false;
    }
    Duration age = Duration.ofNanos(time.nanos() - last.nanos());
    if (age.compareTo(SYNC_INTERVAL) > 0 && refreshing.compareAndSet(false, true)) {
      refresh().whenComplete((refreshed, failure) -> refreshing.set(false));
    }
    long limit = last.physicalMillis() + age.toMillis() + maxDrift.toMillis();
    return Timestamps.physicalMillis(timestamp) <= limit;
  }

  /**
   * Refreshes the placement driver's timestamp. Completes with false if that fails, and never
   * completes exceptionally.
   */
  public CompletionStage<Boolean> refresh() {
    return timestamps
        .get()
        .handle(
            (timestamp, failure) -> {
              if (failure == null) {
                lastFetched =
                    new FetchedTimestamp(Timestamps.physicalMillis(timestamp), time.nanos());
              } else {
                LOG.debug("Failed to fetch a timestamp for validating request timestamps", failure);
              }
              return failure == null;
            });
  }
}
