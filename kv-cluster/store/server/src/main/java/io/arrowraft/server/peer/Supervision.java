package io.arrowraft.server.peer;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.Durations;
import io.arrowraft.server.consistency.ConsistencyCheckRate;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Health monitoring settings for a store's replicas and disk.
 *
 * @param peerDownAfter time after which an unresponsive peer is reported as down; until then it is
 *     reported as pending
 * @param logSyncSlow latency above which a synced Raft log write counts as slow
 * @param logStallMax how long the Raft log may stall before the store transfers its leaderships
 * @param consistency rate of consistency checks for the regions led by this store
 */
@RecordBuilder
public record Supervision(
    Duration peerDownAfter,
    Duration logSyncSlow,
    Duration logStallMax,
    ConsistencyCheckRate consistency)
    implements SupervisionBuilder.With {
  public Supervision {
    if (logStallMax.compareTo(logSyncSlow) < 0) {
      throw new IllegalArgumentException(
          "logStallMax must not be less than logSyncSlow: logSyncSlow=%s, logStallMax=%s"
              .formatted(Durations.format(logSyncSlow), Durations.format(logStallMax)));
    }
    if (peerDownAfter.isNegative() || logSyncSlow.isZero() || logSyncSlow.isNegative()) {
      throw new IllegalArgumentException(
          "Durations must be positive: peerDownAfter="
              + Durations.format(peerDownAfter)
              + ", logSyncSlow="
              + Durations.format(logSyncSlow));
    }
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static Supervision defaults() {
    return from(StoreSettings.fixed());
  }

  public static Supervision from(Configuration settings) {
    return new Supervision(
        settings.get(RaftSettings.PEER_DOWN_AFTER),
        Duration.ofMillis(500),
        settings.get(RaftSettings.LOG_STALL_TIMEOUT),
        ConsistencyCheckRate.from(settings));
  }

  /**
   * Returns a copy with a different consistency check interval. Zero disables background checks.
   */
  public Supervision withConsistencyInterval(Duration interval) {
    return withConsistency(ConsistencyCheckRate.within(interval));
  }
}
