package io.arrowraft.pd.schedule.round;

import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Determines whether a store has run without a failure for long enough that leaders may return to
 * it. A lost leadership counts as a failure, because heartbeats reveal neither a short outage nor a
 * partition between stores.
 */
final class StoreStability {
  private final EffectiveSettings settings;
  private final TimeSource time;
  private final Map<Long, Long> failedAtNanos = new HashMap<>();

  StoreStability(EffectiveSettings settings, TimeSource time) {
    this.settings = settings;
    this.time = time;
  }

  /** Records that a store is disconnected, or has lost a leader without an operator. */
  void failed(long store) {
    failedAtNanos.put(store, time.nanos());
  }

  boolean isStable(StoreView store) {
    Duration delay = settings.config().get(ClusterSettings.PRIMARY_ZONE_RETURN_DELAY);
    Long failedAt = failedAtNanos.get(store.id());
    // After an election in the placement driver, even a dead store counts as connected at first.
    return store.status().stats().getStoreId() == store.id()
        && store.status().running().compareTo(delay) >= 0
        && (failedAt == null || Duration.ofNanos(time.nanos() - failedAt).compareTo(delay) >= 0);
  }
}
