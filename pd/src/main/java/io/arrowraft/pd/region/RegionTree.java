package io.arrowraft.pd.region;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Indexes regions by key range, by id and by store. */
public final class RegionTree {
  private final TreeMap<ByteString, RegionInfo> byStart = new TreeMap<>(RegionKeyOrder.ORDER);
  private final Map<Long, RegionInfo> byId = new HashMap<>();
  private final Map<Long, StorePeers> peersByStore = new HashMap<>();
  private final IdSet ids = new IdSet();

  /**
   * Rebuilds the tree from persisted region metadata. Leaders are unknown until they send a
   * heartbeat.
   */
  public void reset(Collection<Region> recorded) {
    byStart.clear();
    byId.clear();
    peersByStore.clear();
    ids.clear();
    load(recorded);
  }

  /** Adds further persisted regions after a {@link #reset}. */
  public void load(Collection<Region> recorded) {
    for (Region meta : recorded) {
      RegionInfo region = RegionInfo.shape(meta, Optional.empty());
      // Records arrive in key order, so they rarely need the search for overlapping regions.
      if (followsAll(region) && !byId.containsKey(region.id())) {
        add(region);
      } else {
        report(region);
      }
    }
  }

  private boolean followsAll(RegionInfo region) {
    return byStart.isEmpty()
        || !RegionKeyOrder.endsAfter(byStart.lastEntry().getValue().endKey(), region.startKey());
  }

  /** Applies a report from a region's leader, unless it is stale. */
  public ReportOutcome report(RegionInfo reported) {
    RegionInfo known = byId.get(reported.id());
    if (known != null) {
      RegionEpoch was = known.epoch();
      RegionEpoch is = reported.epoch();
      if (Long.compareUnsigned(is.getVersion(), was.getVersion()) < 0
          || Long.compareUnsigned(is.getConfVer(), was.getConfVer()) < 0) {
        return new ReportOutcome.Stale(
            "epoch " + text(is) + " is older than " + text(was) + " of region " + known.id());
      }
      if (is.equals(was) && Long.compareUnsigned(reported.term(), known.term()) < 0) {
        return new ReportOutcome.Stale(
            "term "
                + reported.term()
                + " is older than "
                + known.term()
                + " of region "
                + known.id());
      }
    }
    return place(known == null ? reported : reported.sharingMetaWith(known), known);
  }

  /**
   * Applies region metadata from a source other than a heartbeat, such as a completed split or a
   * persisted record.
   *
   * @param parentId id of the region that this region was split from, or 0 if none; a new region is
   *     assumed to have its leader on the same store as its parent
   */
  public ReportOutcome reshape(Region meta, long parentId) {
    RegionInfo known = byId.get(meta.getId());
    if (known == null) {
      RegionInfo parent = byId.get(parentId);
      long likelyStore = parent == null ? 0 : parent.leaderStore();
      return report(
          RegionInfo.shape(
              meta,
              meta.getPeersList().stream()
                  .filter(peer -> peer.getStoreId() == likelyStore)
                  .findFirst()));
    }
    return report(known.withShape(meta));
  }

  private ReportOutcome place(RegionInfo reported, RegionInfo known) {
    // A heartbeat usually leaves the range unchanged, so the region overlaps only itself.
    List<RegionInfo> overlaps =
        known != null && known.meta().equals(reported.meta())
            ? List.of()
            : scan(reported.startKey(), reported.endKey(), Integer.MAX_VALUE);
    for (RegionInfo other : overlaps) {
      if (other.id() != reported.id()
          && Long.compareUnsigned(reported.epoch().getVersion(), other.epoch().getVersion()) < 0) {
        return new ReportOutcome.Stale(
            "epoch "
                + text(reported.epoch())
                + " is older than "
                + text(other.epoch())
                + " of overlapping region "
                + other.id());
      }
    }
    if (known != null && reported.hasSamePeersAs(known)) {
      // Fast path for the common heartbeat, in which only the statistics have changed.
      byStart.put(reported.startKey(), reported);
      byId.put(reported.id(), reported);
      return new ReportOutcome.Accepted(false, List.of(), Optional.of(known));
    }
    if (known != null) {
      byStart.remove(known.startKey());
      removePeers(known);
    }
    List<Long> removed = new ArrayList<>();
    for (RegionInfo other : overlaps) {
      if (other.id() != reported.id()) {
        byStart.remove(other.startKey());
        byId.remove(other.id());
        ids.remove(other.id());
        removePeers(other);
        removed.add(other.id());
      }
    }
    add(reported);
    boolean shapeChanged = known == null || !known.meta().equals(reported.meta());
    return new ReportOutcome.Accepted(shapeChanged, removed, Optional.ofNullable(known));
  }

  private void add(RegionInfo region) {
    byStart.put(region.startKey(), region);
    byId.put(region.id(), region);
    ids.add(region.id());
    for (Peer peer : region.peers()) {
      peersByStore.computeIfAbsent(peer.getStoreId(), id -> new StorePeers()).add(region, peer);
    }
  }

  private void removePeers(RegionInfo region) {
    for (Peer peer : region.peers()) {
      peersByStore.get(peer.getStoreId()).remove(region, peer);
    }
  }

  /** Returns the peers on a store. */
  public StorePeers storePeers(long storeId) {
    return peersByStore.getOrDefault(storeId, StorePeers.EMPTY);
  }

  /** Returns a random region, or empty if there are none. */
  public Optional<RegionInfo> random(RandomGenerator random) {
    return ids.size() == 0 ? Optional.empty() : find(ids.pick(random));
  }

  /**
   * Returns up to {@code limit} regions that start after {@code key}, in key order.
   *
   * @param inclusive whether to include a region that starts exactly at the key
   */
  public List<RegionInfo> startingAfter(ByteString key, boolean inclusive, int limit) {
    List<RegionInfo> found = new ArrayList<>();
    for (RegionInfo region : byStart.tailMap(key, inclusive).values()) {
      if (found.size() >= limit) {
        break;
      }
      found.add(region);
    }
    return found;
  }

  /** Returns the region that ends at the start key of {@code region}, if known. */
  public Optional<RegionInfo> before(RegionInfo region) {
    return Optional.ofNullable(byStart.lowerEntry(region.startKey()))
        .map(Map.Entry::getValue)
        .filter(before -> before.endKey().equals(region.startKey()));
  }

  /** Returns the region that starts at the end key of {@code region}, if known. */
  public Optional<RegionInfo> after(RegionInfo region) {
    return region.endKey().isEmpty() ? Optional.empty() : startingAt(region.endKey());
  }

  /** Returns the region that contains {@code key}. */
  public Optional<RegionInfo> find(ByteString key) {
    return Optional.ofNullable(byStart.floorEntry(key))
        .map(Map.Entry::getValue)
        .filter(region -> region.contains(key));
  }

  /** Returns the region with the given id. */
  public Optional<RegionInfo> find(long id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** Returns the region that starts exactly at {@code key}. */
  public Optional<RegionInfo> startingAt(ByteString key) {
    return Optional.ofNullable(byStart.get(key));
  }

  /**
   * Returns up to {@code limit} regions that overlap [start, end), in key order. An empty end
   * denotes the end of the key space.
   */
  public List<RegionInfo> scan(ByteString start, ByteString end, int limit) {
    return scan(start, end, limit, region -> true);
  }

  /**
   * Returns up to {@code limit} regions that overlap [start, end) and match {@code wanted}, in key
   * order.
   */
  public List<RegionInfo> scan(
      ByteString start, ByteString end, int limit, Predicate<RegionInfo> wanted) {
    List<RegionInfo> found = new ArrayList<>();
    for (RegionInfo region : from(start)) {
      if (found.size() >= limit
          || (!end.isEmpty() && RegionKeyOrder.compare(region.startKey(), end) >= 0)) {
        break;
      }
      if (RegionKeyOrder.endsAfter(region.endKey(), start) && wanted.test(region)) {
        found.add(region);
      }
    }
    return found;
  }

  /** Returns all regions in key order. */
  public Collection<RegionInfo> all() {
    return Collections.unmodifiableCollection(byStart.values());
  }

  public int size() {
    return byStart.size();
  }

  /**
   * Returns whether the regions cover the whole key space and all have a known leader. Until then,
   * there may be replicas that were reported only to a previous placement driver leader.
   */
  public boolean isComplete() {
    ByteString reached = ByteString.EMPTY;
    for (RegionInfo region : byStart.values()) {
      if (region.leader().isEmpty() || !region.startKey().equals(reached)) {
        return false;
      }
      reached = region.endKey();
    }
    return !byStart.isEmpty() && reached.isEmpty();
  }

  private Iterable<RegionInfo> from(ByteString start) {
    ByteString first = byStart.floorKey(start);
    return (first == null ? byStart : byStart.tailMap(first, true)).values();
  }

  private static String text(RegionEpoch epoch) {
    return epoch.getConfVer() + "/" + epoch.getVersion();
  }
}
