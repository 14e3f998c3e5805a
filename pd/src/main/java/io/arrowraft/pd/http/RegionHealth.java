package io.arrowraft.pd.http;

import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.pdpb.PeerStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Corrects a region's last heartbeat with the current state of its stores.
 *
 * <p>Only a leader sends region heartbeats. When a region loses its majority the heartbeats stop,
 * and the last heartbeat still shows a leader and healthy peers. Every region shown to
 * administrators therefore passes through {@link #current}. Instances are created on the event loop
 * and {@link #current} is thread-safe.
 */
final class RegionHealth {
  /** Time since the last heartbeat of each disconnected store. */
  private final Map<Long, Duration> disconnected = new HashMap<>();

  /** Maps each store id to the ids of the regions that the store reports as having no leader. */
  private final Map<Long, Set<Long>> leaderless = new HashMap<>();

  /** Computed on first use. Confined to the event loop. */
  private Map<Long, Integer> lostLeaders;

  RegionHealth(LeaderState leader) {
    Duration timeout = leader.scheduling().settings().config().disconnectedAfter();
    for (StoreStatus store : leader.stores().all()) {
      if (!store.seenWithin(timeout)) {
        disconnected.put(store.id(), store.silence());
      }
      leaderless.put(store.id(), Set.copyOf(store.stats().getLeaderlessRegionIdsList()));
    }
  }

  /**
   * Returns a copy of the region with the peers on disconnected stores marked as down. The leader
   * is cleared if its store is disconnected or reports the region as leaderless, or if no majority
   * of voters is connected.
   */
  RegionInfo current(RegionInfo region) {
    List<PeerStats> down = new ArrayList<>(region.down());
    for (Peer peer : region.peers()) {
      Duration silence = disconnected.get(peer.getStoreId());
      if (silence != null && !region.isDown(peer)) {
        down.add(PeerStats.newBuilder().setPeer(peer).setDownSeconds(silence.toSeconds()).build());
      }
    }
    return new RegionInfo(
        region.meta(),
        region.leader().filter(leader -> canLead(region, leader.getStoreId())),
        region.term(),
        down,
        region.pending(),
        region.approximateBytes(),
        region.approximateKeys(),
        region.traffic());
  }

  /**
   * Counts, by store, the reported leaders that {@link #current} clears. Visits only the regions of
   * disconnected stores and the regions reported as leaderless. Runs on the loop.
   */
  private Map<Long, Integer> lostLeaders(RegionTree regions) {
    Set<Long> suspects = new HashSet<>();
    disconnected
        .keySet()
        .forEach(store -> regions.storePeers(store).regionIds().forEach(suspects::add));
    leaderless.values().forEach(suspects::addAll);
    Map<Long, Integer> lost = new HashMap<>();
    for (long id : suspects) {
      regions
          .find(id)
          .filter(region -> !canLead(region, region.leaderStore()))
          .ifPresent(region -> lost.merge(region.leaderStore(), 1, Integer::sum));
    }
    return lost;
  }

  /** Counts the regions that a store leads according to {@link #current}. Runs on the loop. */
  int leadersOn(long store, RegionTree regions) {
    if (lostLeaders == null) {
      lostLeaders = lostLeaders(regions);
    }
    return regions.storePeers(store).leaders() - lostLeaders.getOrDefault(store, 0);
  }

  private boolean canLead(RegionInfo region, long store) {
    return !disconnected.containsKey(store)
        && !leaderless.getOrDefault(store, Set.of()).contains(region.id())
        && region.hasQuorum(peer -> !disconnected.containsKey(peer.getStoreId()));
  }
}
