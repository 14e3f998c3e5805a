package io.arrowraft.pd.schedule.balance;

import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.operator.OperatorBuilder;
import io.arrowraft.pd.placement.Isolation;
import io.arrowraft.pd.placement.RegionFit;
import io.arrowraft.pd.placement.Rule;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Helpers for moving one peer of a healthy region to another store. */
final class PeerMove {
  private PeerMove() {}

  /** Returns whether a region may be moved for balancing. */
  static boolean mayMove(ClusterView view, RegionInfo region) {
    return view.isFree(region) && view.isHealthy(region);
  }

  /**
   * Returns whether the placement rules and the primary zone are satisfied at least as well after
   * the move.
   */
  static boolean fits(ClusterView view, RegionInfo region, long from, StoreView to) {
    if (view.isInPrimaryZone(region, from)
        && !view.isInPrimaryZone(region, to.id())
        && (region.leaderStore() == from
            || votersInPrimaryZone(view, region).equals(List.of(from)))) {
      return false;
    }
    List<Rule> rules = view.rules().rulesFor(region);
    if (rules.size() == 1
        && rules.get(0).constraints().isEmpty()
        && rules.get(0).locationLabels().isEmpty()) {
      return !to.isColumnar(); // Every non-columnar store satisfies this rule equally.
    }
    if (rules.size() == 1 && lowersIsolation(view, region, rules.get(0), from, to)) {
      return false; // This rejects most stores, and is much cheaper than computing the fit.
    }
    RegionFit after = view.fit(ClusterView.moved(region, from, to.id()));
    return after.compareTo(view.fit(region)) >= 0 && isolatedAfter(view, region, from, to);
  }

  /** Returns the stores of the region's voters that are located in its primary zone. */
  static List<Long> votersInPrimaryZone(ClusterView view, RegionInfo region) {
    return region.peers().stream()
        .filter(peer -> peer.getRole() == PeerRole.Voter)
        .map(Peer::getStoreId)
        .filter(store -> view.isInPrimaryZone(region, store))
        .toList();
  }

  /** Returns whether a region that satisfies its only rule would become less isolated. */
  private static boolean lowersIsolation(
      ClusterView view, RegionInfo region, Rule rule, long from, StoreView to) {
    List<StoreView> others = new ArrayList<>();
    for (Peer peer : region.peers()) {
      StoreView store = view.storeOrNull(peer.getStoreId());
      if (store == null || !rule.matches(store)) {
        return false;
      }
      if (store.id() != from) {
        others.add(store);
      }
    }
    return others.size() == rule.count() - 1
        && Isolation.score(rule.locationLabels(), to, others)
            < Isolation.score(rule.locationLabels(), view.storeOrNull(from), others);
  }

  private static boolean isolatedAfter(
      ClusterView view, RegionInfo region, long from, StoreView to) {
    Peer peer = region.peerOn(from).orElseThrow();
    return view.fit(region)
        .ruleOf(peer)
        .map(
            fit -> {
              List<StoreView> others = new ArrayList<>();
              for (Peer other : fit.peers()) {
                if (other.getId() != peer.getId()) {
                  view.store(other.getStoreId()).ifPresent(others::add);
                }
              }
              return Isolation.isolated(
                  fit.rule().locationLabels(), fit.rule().isolationLevel(), to, others);
            })
        .orElse(true);
  }

  /** Returns an operator that moves the peer, or empty if that is not currently possible. */
  static Optional<Operator> of(
      ClusterView view,
      RegionInfo region,
      long from,
      StoreView to,
      Operator.Kind kind,
      String description) {
    return of(view, region, from, to, kind, description, false);
  }

  /**
   * Returns an operator that moves the peer, or empty if that is not currently possible.
   *
   * @param withLeader whether to transfer leadership to the new peer
   */
  static Optional<Operator> of(
      ClusterView view,
      RegionInfo region,
      long from,
      StoreView to,
      Operator.Kind kind,
      String description,
      boolean withLeader) {
    Peer old = region.peerOn(from).orElseThrow();
    Optional<Peer> fresh = view.newPeer(to.id(), old.getRole());
    if (fresh.isEmpty()) {
      return Optional.empty();
    }
    OperatorBuilder change = view.change(region, kind, description).add(fresh.get()).remove(from);
    if (withLeader) {
      change.leader(to.id());
    }
    try {
      return Optional.of(change.build());
    } catch (IllegalArgumentException notNow) {
      return Optional.empty();
    }
  }
}
