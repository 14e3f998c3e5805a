package io.arrowraft.server.heartbeat;

import io.arrowraft.proto.pdpb.PeerStat;
import io.arrowraft.server.region.LoadCounts;
import java.util.List;

/**
 * Statistics of a store for the period since they were last collected.
 *
 * @param load total load of all regions
 * @param hot load of the busiest regions
 * @param rejections requests rejected because a queue was full
 * @param logWrites synced writes to the Raft logs
 * @param slowLogWrites synced writes that took longer than {@code
 *     HealthMonitoringConfig.logSyncSlow}
 * @param logStalled whether no log write has completed within that time
 * @param full whether new data is being rejected for lack of disk space
 * @param sendingSnapshots snapshots currently being sent
 * @param corruptRegions regions whose local replica must be replaced
 */
public record StoreStatistics(
    LoadCounts load,
    List<PeerStat> hot,
    long rejections,
    long logWrites,
    long slowLogWrites,
    boolean logStalled,
    boolean full,
    int sendingSnapshots,
    List<Long> corruptRegions) {
  public StoreStatistics {
    hot = List.copyOf(hot);
    corruptRegions = List.copyOf(corruptRegions);
  }
}
