package io.arrowraft.pd.http;

import io.arrowraft.pd.region.RegionInfo;
import java.util.List;

/** Counts all regions, and the unhealthy ones by kind of problem. */
public final class RegionCounts {

  private final long regions;
  private long leaderless;
  private long withDownPeers;
  private long withPendingPeers;
  private long withMissingPeers;

  /**
   * Counts the given regions.
   *
   * @param replicas required number of peers per region
   */
  public RegionCounts(List<RegionInfo> all, int replicas) {
    regions = all.size();
    for (RegionInfo region : all) {
      leaderless += region.leader().isEmpty() ? 1 : 0;
      withDownPeers += region.down().isEmpty() ? 0 : 1;
      withPendingPeers += region.pending().isEmpty() ? 0 : 1;
      withMissingPeers += region.peers().size() < replicas ? 1 : 0;
    }
  }

  public long regions() {
    return regions;
  }

  public long leaderless() {
    return leaderless;
  }

  public long withDownPeers() {
    return withDownPeers;
  }

  public long withPendingPeers() {
    return withPendingPeers;
  }

  public long withMissingPeers() {
    return withMissingPeers;
  }
}
