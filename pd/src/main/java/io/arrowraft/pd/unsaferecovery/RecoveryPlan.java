package io.arrowraft.pd.unsaferecovery;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.pd.unsaferecovery.LostRange.Loss;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.ReplicaReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Decides, from one report of every surviving store, which regions are lost and which replica
 * provides the data of each key range.
 *
 * <p>The key space is cut at the boundaries of all replicas, so that replicas of different epochs
 * are compared slice by slice:
 *
 * <pre>
 *   store 1   |------- region 2, version 1 -------|      has not applied a split
 *   store 4   |-- region 7, version 2 --|                has applied it
 *   rebuilt   |------ from store 4 -----|- store 1 -|-- empty --|
 * </pre>
 *
 * <p>A region with a majority is <em>unsettled</em> while it has no leader or is involved in an
 * incomplete split or merge with a lost range. Recovery waits for such a region. If it remains
 * unsettled, it is rebuilt too, which loses no committed write.
 */
final class RecoveryPlan {
  private static final Comparator<RegionEpoch> EPOCH_ORDER =
      Comparator.comparingLong(RegionEpoch::getVersion).thenComparingLong(RegionEpoch::getConfVer);

  private final List<Long> stores;
  private final List<Survivor> replicas = new ArrayList<>();
  private final Map<Long, List<Survivor>> byRegion = new TreeMap<>();

  /** The metadata of each region at the latest epoch that any survivor has applied. */
  private final Map<Long, Region> newest = new TreeMap<>();

  /** The replicas that cover each slice of the key space, by the slice's start key. */
  private final TreeMap<ByteString, List<Survivor>> slices =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());

  private final Set<Long> lost = new TreeSet<>();
  private final Set<Long> unsettled = new TreeSet<>();

  /**
   * Creates the plan.
   *
   * @param reports the replicas of every surviving store, ordered from the store that is best
   *     suited to lead regions
   * @param overdue selects the regions that have been unsettled for too long
   */
  RecoveryPlan(Map<Long, List<ReplicaReport>> reports, LongPredicate overdue) {
    stores = List.copyOf(reports.keySet());
    reports.forEach((store, all) -> all.forEach(each -> replicas.add(new Survivor(store, each))));
    slices.put(ByteString.EMPTY, new ArrayList<>());
    for (Survivor replica : replicas) {
      byRegion.computeIfAbsent(replica.regionId(), id -> new ArrayList<>()).add(replica);
      newest.merge(replica.regionId(), replica.region(), RecoveryPlan::newer);
      slices.putIfAbsent(replica.region().getStartKey(), new ArrayList<>());
      slices.putIfAbsent(replica.region().getEndKey(), new ArrayList<>());
    }
    for (Survivor replica : replicas) {
      ByteString start = replica.region().getStartKey();
      ByteString end = replica.region().getEndKey();
      (end.isEmpty() ? slices.tailMap(start) : slices.subMap(start, end))
          .values()
          .forEach(slice -> slice.add(replica));
    }
    newest.values().stream().filter(this::isLost).forEach(region -> lost.add(region.getId()));
    do {
      findUnsettled();
    } while (lost.addAll(unsettled.stream().filter(overdue::test).toList()));
  }

  /** Returns the regions that recovery must wait for before it changes anything. */
  Set<Long> unsettled() {
    return unsettled;
  }

  boolean isUnsettledOrLost(long regionId) {
    return unsettled.contains(regionId) || lost.contains(regionId);
  }

  /** Returns the peer ids of the replicas that must be fenced before the rebuild, by store. */
  Map<Long, Set<Long>> toFence() {
    Map<Long, Set<Long>> peers = new TreeMap<>();
    for (List<Survivor> slice : slices.values()) {
      boolean served = isServed(slice);
      for (Survivor replica : slice) {
        if (!replica.report().getFenced() && (!served || lost.contains(replica.regionId()))) {
          peers
              .computeIfAbsent(replica.storeId(), store -> new TreeSet<>())
              .add(replica.report().getPeerId());
        }
      }
    }
    return peers;
  }

  /** Returns the stores that have fenced replicas. */
  Set<Long> storesWithFencedReplicas() {
    Set<Long> found = new TreeSet<>();
    replicas.stream().filter(r -> r.report().getFenced()).forEach(r -> found.add(r.storeId()));
    return found;
  }

  /** Returns the highest version of any reported region. */
  long versionMax() {
    return replicas.stream().mapToLong(Survivor::version).max().orElse(0);
  }

  /**
   * Returns the ranges to rebuild, in key order.
   *
   * @param known the regions as their leaders last reported them
   */
  List<LostRange> ranges(RegionTree known) {
    List<LostRange> ranges = new ArrayList<>();
    for (Map.Entry<ByteString, List<Survivor>> slice : slices.entrySet()) {
      if (isServed(slice.getValue())) {
        continue;
      }
      ByteString start = slice.getKey();
      ByteString end = Optional.ofNullable(slices.higherKey(start)).orElse(ByteString.EMPTY);
      Optional<Survivor> source = furthest(slice.getValue());
      long store = source.map(Survivor::storeId).orElse(stores.get(0));
      long region = source.map(Survivor::regionId).orElse(0L);
      LostRange last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
      if (last != null
          && last.end().equals(start)
          && last.storeId() == store
          && last.regionId() == region) {
        start = ranges.remove(ranges.size() - 1).start();
      }
      Loss loss = Loss.ALL_DATA;
      if (source.isPresent()) {
        boolean lags =
            known.scan(start, end, Integer.MAX_VALUE).stream()
                .anyMatch(current -> lags(source.get(), current));
        loss = lags ? Loss.LAGGING_REPLICA : Loss.RECENT_WRITES;
      }
      ranges.add(new LostRange(start, end, store, region, loss));
    }
    return ranges;
  }

  private static boolean lags(Survivor replica, RegionInfo current) {
    return current.epoch().getVersion() > replica.version()
        || (current.id() == replica.regionId()
            && current.peer(replica.report().getPeerId()).filter(current::healthy).isEmpty());
  }

  /**
   * Returns the intact replica with the most of a slice's history. Applied versions order the
   * regions that have owned the slice; unapplied splits do not count, because they may never have
   * been committed. Logs order the replicas of one region.
   */
  private static Optional<Survivor> furthest(List<Survivor> slice) {
    return slice.stream()
        .filter(replica -> !replica.report().getCorrupt())
        .sorted(Comparator.comparingLong(Survivor::version).reversed())
        .reduce((best, other) -> other.isAheadOf(best) ? other : best);
  }

  private static Region newer(Region one, Region other) {
    return EPOCH_ORDER.compare(one.getRegionEpoch(), other.getRegionEpoch()) >= 0 ? one : other;
  }

  private boolean isLost(Region region) {
    boolean fenced =
        byRegion.get(region.getId()).stream().anyMatch(r -> r.report().getFenced() && isMember(r));
    // A joint configuration needs a majority of both its old and its new voters.
    return fenced
        || !hasMajority(region, PeerRole.DemotingVoter)
        || !hasMajority(region, PeerRole.IncomingVoter);
  }

  private boolean hasMajority(Region region, PeerRole alsoVoting) {
    List<Peer> voters =
        region.getPeersList().stream()
            .filter(peer -> peer.getRole() == PeerRole.Voter || peer.getRole() == alsoVoting)
            .toList();
    return 2 * voters.stream().filter(peer -> canVote(region, peer)).count() > voters.size();
  }

  private boolean canVote(Region region, Peer peer) {
    return stores.contains(peer.getStoreId())
        && byRegion.get(region.getId()).stream()
            .noneMatch(r -> r.report().getPeerId() == peer.getId() && r.report().getCorrupt());
  }

  private boolean isMember(Survivor replica) {
    return newest.get(replica.regionId()).getPeersList().stream()
        .anyMatch(peer -> peer.getId() == replica.report().getPeerId());
  }

  /** Returns whether a region has a surviving replica and is not lost. */
  boolean isWorking(long regionId) {
    return newest.containsKey(regionId) && !lost.contains(regionId);
  }

  /** Returns whether a replica has the current range of a working region. */
  private boolean isCurrent(Survivor replica) {
    return isWorking(replica.regionId())
        && replica.version() == newest.get(replica.regionId()).getRegionEpoch().getVersion();
  }

  /** Returns whether a member of a working region has yet to apply a split or merge. */
  private boolean isCatchingUp(Survivor replica) {
    return isWorking(replica.regionId()) && !isCurrent(replica) && isMember(replica);
  }

  private boolean isServed(List<Survivor> slice) {
    return slice.stream().anyMatch(this::isCurrent);
  }

  private void findUnsettled() {
    unsettled.clear();
    byRegion.forEach(
        (id, all) -> {
          if (isWorking(id) && all.stream().noneMatch(replica -> replica.report().getLeads())) {
            unsettled.add(id);
          }
        });
    replicas.stream().filter(r -> r.report().hasMergeTarget()).forEach(this::checkMerge);
    for (List<Survivor> slice : slices.values()) {
      boolean served = isServed(slice);
      for (Survivor replica : slice) {
        if (isCurrent(replica)
            ? slice.stream().anyMatch(other -> conflicts(replica, other))
            : !served && isCatchingUp(replica)) {
          unsettled.add(replica.regionId());
        }
      }
    }
  }

  /** The source and the target of a merge that can still commit must be rebuilt together. */
  private void checkMerge(Survivor source) {
    Region target = source.report().getMergeTarget();
    if (!isWorking(target.getId())) {
      if (isCurrent(source)) {
        unsettled.add(source.regionId());
      }
    } else if (lost.contains(source.regionId())
        && newer(target, newest.get(target.getId())).equals(target)) {
      unsettled.add(target.getId());
    }
  }

  /**
   * Returns whether a working region has been superseded by an overlapping replica, or may still
   * need that replica as the source of a merge.
   */
  private boolean conflicts(Survivor current, Survivor other) {
    return other.version() > current.version()
        || (lost.contains(other.regionId())
            && byRegion.get(current.regionId()).stream()
                .anyMatch(each -> each.storeId() == other.storeId() && isCatchingUp(each)));
  }
}
