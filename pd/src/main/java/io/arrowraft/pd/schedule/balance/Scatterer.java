package io.arrowraft.pd.schedule.balance;

import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.operator.OperatorBuilder;
import io.arrowraft.pd.operator.Step;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.runtime.LruCache;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Spreads a group of regions across the stores, for example the regions of a table before a bulk
 * load. Each peer or leader is placed on the store that so far has the fewest peers or leaders of
 * that group.
 */
public final class Scatterer {
  private static final String DESCRIPTION = "scatter-region";
  private static final int GROUPS_MAX = 256;

  private static final class Group {
    private final TreeMap<Long, Integer> peers = new TreeMap<>();
    private final TreeMap<Long, Integer> leaders = new TreeMap<>();
  }

  private final LruCache<String, Group> groups = LruCache.ofEntries(GROUPS_MAX);

  /**
   * The result of scattering a region.
   *
   * @param operator the operator to start or, if the region is already in place, to record as
   *     finished
   */
  public record Result(Operator operator, boolean isInPlace) {}

  /**
   * Chooses stores for a region's peers and leader. Returns empty if the region cannot currently be
   * moved to those stores. Also returns empty if the region does not satisfy its placement rules:
   * it must be repaired first, because it may have too few voters to remove any.
   */
  public Optional<Result> scatter(ClusterView view, RegionInfo region, String groupName) {
    if (!view.isFree(region) || !view.fit(region).satisfied()) {
      return Optional.empty();
    }
    Group group = groups.computeIfAbsent(groupName, name -> new Group());
    OperatorBuilder change = view.change(region, Operator.Kind.ADMIN, DESCRIPTION);
    List<Peer> after = new ArrayList<>();
    TreeSet<Long> used = new TreeSet<>();
    region.peers().forEach(peer -> used.add(peer.getStoreId()));
    for (Peer peer : region.peers()) {
      Optional<StoreView> store =
          region.healthy(peer) ? better(view, region, peer, group, used) : Optional.empty();
      if (store.isEmpty()) {
        after.add(peer);
        continue;
      }
      // The target store is temporarily not accepting peers, or no id is available. Fail now so
      // that a retry can still reach the best store.
      Optional<Peer> placed =
          store
              .filter(free -> view.takesPeer(free, region))
              .flatMap(free -> view.newPeer(free.id(), peer.getRole()));
      if (placed.isEmpty()) {
        return Optional.empty();
      }
      change.add(placed.get()).remove(peer.getStoreId());
      used.add(placed.get().getStoreId());
      after.add(placed.get());
    }
    Peer leader = leader(view, region, after, group);
    after.forEach(peer -> group.peers.merge(peer.getStoreId(), 1, Integer::sum));
    group.leaders.merge(leader.getStoreId(), 1, Integer::sum);
    if (after.equals(region.peers()) && region.isLeader(leader)) {
      return Optional.of(
          new Result(
              new Operator(
                  region.id(),
                  Operator.Kind.ADMIN,
                  DESCRIPTION,
                  List.of(new Step.TransferLeader(leader))),
              true));
    }
    try {
      return Optional.of(new Result(change.leader(leader.getStoreId()).build(), false));
    } catch (IllegalArgumentException notNow) {
      return Optional.empty();
    }
  }

  /**
   * Returns a store that holds fewer peers of the scatter group than the peer's current store, or
   * empty if there is none. The returned store may be temporarily unable to accept peers.
   */
  private static Optional<StoreView> better(
      ClusterView view, RegionInfo region, Peer peer, Group group, TreeSet<Long> used) {
    int here = group.peers.getOrDefault(peer.getStoreId(), 0);
    return view.stores().stream()
        .filter(store -> !used.contains(store.id()))
        .filter(store -> group.peers.getOrDefault(store.id(), 0) < here)
        .filter(StoreView::isAvailable)
        .filter(store -> PeerMove.fits(view, region, peer.getStoreId(), store))
        .min(
            Comparator.comparingInt((StoreView s) -> group.peers.getOrDefault(s.id(), 0))
                .thenComparingDouble(store -> store.regionScore(0))
                .thenComparing(StoreView::id));
  }

  private static Peer leader(ClusterView view, RegionInfo region, List<Peer> after, Group group) {
    return after.stream()
        .filter(peer -> peer.getRole() == PeerRole.Voter)
        .filter(peer -> region.peer(peer.getId()).isEmpty() || region.healthy(peer))
        .filter(
            peer -> view.takesLeaders(peer.getStoreId()) && view.mayLead(region, peer.getStoreId()))
        .min(
            Comparator.comparingInt((Peer peer) -> group.leaders.getOrDefault(peer.getStoreId(), 0))
                .thenComparing(Peer::getStoreId))
        .orElse(region.leader().orElseThrow());
  }
}
