package io.arrowraft.server.peer;

import io.arrowraft.config.Configuration;
import io.arrowraft.server.consistency.ConsistencyPace;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Settings of what a store watches of its replicas and its disk.
 *
 * @param peerDownAfter silence after which a peer is reported as down; before it is reported as
 *     pending, one that cannot be relied upon
 * @param logSyncSlow a synced write of the Raft log that takes longer makes the store count as slow
 * @param logStallMax a log that has stood still for longer costs the store its leaderships
 * @param consistency how fast the replicas of the regions led here are compared
 */
@RecordBuilder
public record Supervision(
    Duration peerDownAfter, Duration logSyncSlow, Duration logStallMax, ConsistencyPace consistency)
    implements SupervisionBuilder.With {
  public Supervision {
    if (logStallMax.compareTo(logSyncSlow) < 0) {
      throw new IllegalArgumentException(
          "a log is slow before it stands still: logSyncSlow=%s, logStallMax=%s"
              .formatted(logSyncSlow, logStallMax));
    }
    if (peerDownAfter.isNegative() || logSyncSlow.isZero() || logSyncSlow.isNegative()) {
      throw new IllegalArgumentException(
          "durations must be positive: peerDownAfter="
              + peerDownAfter
              + ", logSyncSlow="
              + logSyncSlow);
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
        ConsistencyPace.from(settings));
  }

  /** The same with another time after which a region is compared again; zero: never. */
  public Supervision withConsistencyInterval(Duration interval) {
    return withConsistency(ConsistencyPace.within(interval));
  }
}
