package io.arrowraft.server.peer;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.server.state.KeyRanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Maps region ids to this store's replicas, for routing requests and messages. May be read from any
 * thread, but is modified only on the store's control loop.
 */
final class RegionDirectory implements ReplicaHost.Directory<RegionPeer> {
  /** Maximum number of neighboring regions in an epoch error. */
  private static final int NEIGHBOURS_MAX = 16;

  private final ConcurrentMap<Long, RegionPeer> peers = new ConcurrentSkipListMap<>();

  /** Replicas with a prepared merge. Updated on each replica's event loop. */
  private final ConcurrentMap<Long, RegionPeer> merging = new ConcurrentSkipListMap<>();

  /**
   * Cache of the region lists returned in epoch errors, cleared whenever a region changes. A split
   * causes thousands of such errors, and each would otherwise search thousands of regions.
   */
  private volatile ConcurrentMap<Region, List<Region>> neighborCache = new ConcurrentHashMap<>();

  @Override
  public Optional<RegionPeer> find(long regionId) {
    return Optional.ofNullable(peers.get(regionId));
  }

  void put(RegionPeer peer) {
    peers.put(peer.regionId(), peer);
    regionsChanged();
  }

  @Override
  public void remove(Replica peer) {
    peers.remove(peer.regionId(), peer);
    regionsChanged();
  }

  /** Invalidates the cache after a region's range, peers or leader has changed. Thread-safe. */
  void regionsChanged() {
    neighborCache = new ConcurrentHashMap<>();
  }

  void setMerging(RegionPeer peer, boolean on) {
    if (on) {
      merging.put(peer.regionId(), peer);
    } else {
      merging.remove(peer.regionId(), peer);
    }
  }

  @Override
  public List<RegionPeer> merging() {
    return merging.isEmpty() ? List.of() : new ArrayList<>(merging.values());
  }

  int size() {
    return peers.size();
  }

  @Override
  public List<RegionPeer> all() {
    return new ArrayList<>(peers.values());
  }

  /** Returns the initialized regions in key order. */
  List<RegionView> views() {
    List<RegionView> views = new ArrayList<>();
    for (RegionPeer peer : peers.values()) {
      peer.view().ifPresent(views::add);
    }
    views.sort(
        Comparator.comparing(
            view -> view.region().getStartKey(),
            com.google.protobuf.ByteString.unsignedLexicographicalComparator()));
    return views;
  }

  @Override
  public List<Region> withNeighbours(Region region) {
    // The cache reference is read before the region views. A concurrent region change replaces the
    // cache, so a stale result goes only into the discarded map.
    return neighborCache.computeIfAbsent(region, this::findNeighbours);
  }

  private List<Region> findNeighbours(Region region) {
    List<Region> current = new ArrayList<>();
    List<RegionView> views = views();
    int at = -1;
    for (int i = 0; i < views.size(); i++) {
      if (views.get(i).region().getId() == region.getId()) {
        at = i;
      }
    }
    if (at < 0) {
      return List.of(region);
    }
    current.add(PeerChanges.leaderFirst(region, views.get(at).leader()));
    Region right = region;
    for (int i = at - 1; i >= 0 && current.size() < NEIGHBOURS_MAX; i--) {
      RegionView left = views.get(i);
      if (KeyRanges.compare(left.region().getEndKey(), right.getStartKey()) != 0) {
        break;
      }
      current.add(PeerChanges.leaderFirst(left.region(), left.leader()));
      right = left.region();
    }
    return List.copyOf(current);
  }
}
