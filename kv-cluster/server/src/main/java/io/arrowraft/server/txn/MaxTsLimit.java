package io.arrowraft.server.txn;

import io.arrowraft.keys.Timestamps;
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
 * Up to which timestamp requests are believed: that of the placement driver, and a drift on top
 * (TiKV's {@code storage.max-ts.max-drift}). A read at a later one would raise the greatest read
 * timestamp ({@link MemoryLocks#maxTimestamp}) past everything, and commits that the store times
 * after it would be readable to nobody, at keys that nobody could write again.
 *
 * <p>The placement driver's timestamp is the last one heard, moved on by the monotonic clock. While
 * requests come it is heard again from time to time; a store that nobody uses asks nothing. Safe
 * for use by any thread.
 */
public final class MaxTsLimit {
  /** TiKV's {@code storage.max-ts.cache-sync-interval}. */
  private static final Duration SYNC_INTERVAL = Duration.ofSeconds(15);

  private static final Logger LOG = LoggerFactory.getLogger(MaxTsLimit.class);

  private final TimeSource time;
  private final Supplier<? extends CompletionStage<Long>> timestamps;
  private final AtomicBoolean asking = new AtomicBoolean();
  private volatile Heard heard;
  private volatile Duration maxDrift = StoreSettings.fixed().get(ServerSettings.MAX_TS_DRIFT);

  /** What the placement driver said, and when by the monotonic clock. */
  private record Heard(long physicalMillis, long nanos) {}

  /**
   * @param timestamps asks the placement driver for a new timestamp
   */
  public MaxTsLimit(TimeSource time, Supplier<? extends CompletionStage<Long>> timestamps) {
    this.time = time;
    this.timestamps = timestamps;
    ask(); // so that the first request need not wait for it
  }

  /** How far a timestamp may be ahead of the placement driver's. */
  public Duration maxDrift() {
    return maxDrift;
  }

  public void reconfigure(Duration drift) {
    if (drift.isNegative()) {
      throw new IllegalArgumentException("maxDrift must not be negative: " + drift);
    }
    maxDrift = Objects.requireNonNull(drift, "drift");
  }

  /**
   * Whether {@code timestamp} is within the limit as far as is known here. The placement driver may
   * know of later ones, if its clock has jumped: {@link #ask} before you refuse.
   */
  public boolean covers(long timestamp) {
    Heard last = heard;
    if (last == null) {
      return false;
    }
    Duration age = Duration.ofNanos(time.nanos() - last.nanos());
    if (age.compareTo(SYNC_INTERVAL) > 0 && asking.compareAndSet(false, true)) {
      ask().whenComplete((answered, failure) -> asking.set(false));
    }
    long limit = last.physicalMillis() + age.toMillis() + maxDrift.toMillis();
    return Timestamps.physicalMillis(timestamp) <= limit;
  }

  /** Hears the placement driver again: false if it does not answer. Never fails. */
  public CompletionStage<Boolean> ask() {
    return timestamps
        .get()
        .handle(
            (timestamp, failure) -> {
              if (failure == null) {
                heard = new Heard(Timestamps.physicalMillis(timestamp), time.nanos());
              } else {
                LOG.debug("no timestamp to compare those of requests with", failure);
              }
              return failure == null;
            });
  }
}
