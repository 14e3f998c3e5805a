package io.arrowraft.pd.schedule.check;

import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.operator.OperatorBuilder;
import io.arrowraft.pd.placement.Isolation;
import io.arrowraft.pd.placement.PeerRoleType;
import io.arrowraft.pd.placement.RegionFit;
import io.arrowraft.pd.placement.Rule;
import io.arrowraft.pd.placement.RuleFit;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.schedule.Checker;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Ensures that every region has the replicas required by its placement rules, with the correct
 * roles and on permitted stores. Missing replicas are added first, and surplus replicas are removed
 * last.
 */
public final class RuleChecker implements Checker {
  private static final Operator.Kind KIND = Operator.Kind.REPLICA;

  @Override
  public String name() {
    return "rule";
  }

  @Override
  public List<Operator> check(ClusterView view, RegionInfo region) {
    if (view.satisfiesSimpleRule(region)) {
      return List.of();
    }
    RegionFit fit = view.fit(region);
    for (RuleFit rule : fit.rules()) {
      Optional<Operator> operator = fixRule(view, region, rule);
      if (operator.isPresent()) {
        return List.of(operator.get());
      }
    }
    return removeOrphan(view, region, fit).map(List::of).orElse(List.of());
  }

  private static Optional<Operator> fixRule(ClusterView view, RegionInfo region, RuleFit fit) {
    if (fit.peers().size() < fit.rule().count()) {
      return view.config().get(ClusterSettings.ENABLE_MAKE_UP_REPLICA)
          ? add(view, region, fit)
          : Optional.empty();
    }
    for (Peer peer : fit.peers()) {
      if (view.needsReplacement(region, peer)) {
        Optional<Operator> replaced = replaceUnhealthy(view, region, fit, peer);
        if (replaced.isPresent()) {
          return replaced;
        }
      }
    }
    for (Peer peer : fit.misplaced()) {
      Optional<Operator> changed = changeRole(view, region, fit.rule(), peer);
      if (changed.isPresent()) {
        return changed;
      }
    }
    return improve(view, region, fit);
  }

  private static Optional<Operator> add(ClusterView view, RegionInfo region, RuleFit fit) {
    return StoreChoice.of(view, region, fit, Optional.empty())
        .flatMap(store -> view.newPeer(store.id(), roleFor(fit.rule())))
        .flatMap(peer -> tryBuild(view.change(region, KIND, "make-up-replica").add(peer)));
  }

  private static Optional<Operator> replaceUnhealthy(
      ClusterView view, RegionInfo region, RuleFit fit, Peer peer) {
    if (view.isCorrupt(peer)) {
      return replaceCorrupt(view, region, fit, peer);
    }
    boolean down =
        view.isPermanentlyDown(region, peer)
            || view.store(peer.getStoreId()).filter(StoreView::isDown).isPresent();
    boolean wanted =
        view.config()
            .get(
                down
                    ? ClusterSettings.ENABLE_REMOVE_DOWN_REPLICA
                    : ClusterSettings.ENABLE_REPLACE_OFFLINE_REPLICA);
    return wanted
        ? replace(
            view,
            region,
            fit,
            peer,
            StoreChoice.of(view, region, fit, Optional.of(peer)),
            down ? "replace-down-replica" : "replace-offline-replica")
        : Optional.empty();
  }

  /**
   * Replaces a corrupt replica with a replica on another store. If no other store is available and
   * the remaining replicas are healthy, only removes the corrupt replica, so that the same store
   * can later receive a new replica.
   */
  private static Optional<Operator> replaceCorrupt(
      ClusterView view, RegionInfo region, RuleFit fit, Peer peer) {
    Optional<StoreView> other = StoreChoice.of(view, region, fit, Optional.of(peer));
    if (other.isPresent()) {
      return replace(view, region, fit, peer, other, "replace-damaged-replica");
    }
    boolean othersAreHealthy =
        region.peers().size() > 2
            && region.peers().stream()
                .filter(each -> each.getId() != peer.getId())
                .allMatch(each -> region.healthy(each) && !view.needsReplacement(region, each));
    return othersAreHealthy
        ? tryBuild(view.change(region, KIND, "remove-damaged-replica").remove(peer.getStoreId()))
        : Optional.empty();
  }

  private static Optional<Operator> replace(
      ClusterView view,
      RegionInfo region,
      RuleFit fit,
      Peer old,
      Optional<StoreView> target,
      String description) {
    // The remove-peer limit does not apply to a store that is down or being drained.
    if (!view.mustLeave(old.getStoreId()) && !view.mayRemovePeer(old.getStoreId(), region)) {
      return Optional.empty();
    }
    return target
        .flatMap(store -> view.newPeer(store.id(), roleFor(fit.rule())))
        .flatMap(
            peer ->
                tryBuild(
                    view.change(region, KIND, description).add(peer).remove(old.getStoreId())));
  }

  private static Optional<Operator> changeRole(
      ClusterView view, RegionInfo region, Rule rule, Peer peer) {
    if (view.needsReplacement(region, peer)
        || (!region.healthy(peer) && rule.role() == PeerRoleType.LEADER)) {
      return Optional.empty();
    }
    OperatorBuilder change =
        view.change(
            region, KIND, peer.getRole() == PeerRole.Learner ? "promote-learner" : "fix-peer-role");
    boolean voter = peer.getRole() == PeerRole.Voter;
    switch (rule.role()) {
      case LEARNER -> change.role(peer.getStoreId(), PeerRole.Learner);
      case LEADER -> {
        if (!view.takesLeaders(peer.getStoreId())) {
          return Optional.empty();
        }
        change.role(peer.getStoreId(), PeerRole.Voter).leader(peer.getStoreId());
      }
      case VOTER -> change.role(peer.getStoreId(), PeerRole.Voter);
      case FOLLOWER -> {
        if (voter) {
          List<Peer> successors = view.successors(region);
          if (successors.isEmpty()) {
            return Optional.empty();
          }
          change.leader(successors.get(0).getStoreId());
        } else {
          change.role(peer.getStoreId(), PeerRole.Voter);
        }
      }
    }
    return tryBuild(change);
  }

  /** Moves the least isolated peer if another store would improve its isolation. */
  private static Optional<Operator> improve(ClusterView view, RegionInfo region, RuleFit fit) {
    List<String> labels = fit.rule().locationLabels();
    if (labels.isEmpty()
        || !view.config().get(ClusterSettings.ENABLE_LOCATION_REPLACEMENT)
        || !region.down().isEmpty()
        || !region.pending().isEmpty()) {
      return Optional.empty();
    }
    Peer worst = null;
    double worstScore = 0;
    for (Peer peer : fit.peers()) {
      StoreView store = view.storeOrNull(peer.getStoreId());
      if (store != null) {
        double score =
            Isolation.score(labels, store, StoreChoice.others(view, fit, Optional.of(peer)));
        if (worst == null || score < worstScore) {
          worst = peer;
          worstScore = score;
        }
      }
    }
    if (worst == null) {
      return Optional.empty();
    }
    Optional<Peer> replaced = Optional.of(worst);
    StoreView current = view.storeOrNull(worst.getStoreId());
    List<StoreView> others = StoreChoice.others(view, fit, replaced);
    if (others.stream().allMatch(other -> isInOtherZone(labels, current, other))) {
      return Optional.empty(); // No store can be better isolated, so none needs to be examined.
    }
    double now = worstScore;
    Optional<StoreView> better =
        StoreChoice.of(view, region, fit, replaced)
            .filter(store -> Isolation.score(labels, store, others) > now);
    return replace(view, region, fit, worst, better, "move-to-better-location");
  }

  /** Returns whether two stores differ in the first location label. */
  private static boolean isInOtherZone(List<String> labels, StoreView store, StoreView other) {
    return Isolation.score(labels.subList(0, 1), store, List.of(other)) > 0;
  }

  /** Removes one peer that no placement rule requires, but only if all rules are satisfied. */
  private static Optional<Operator> removeOrphan(
      ClusterView view, RegionInfo region, RegionFit fit) {
    if (fit.orphans().isEmpty()
        || !view.config().get(ClusterSettings.ENABLE_REMOVE_EXTRA_REPLICA)
        || fit.rules().stream().anyMatch(rule -> !rule.satisfied())) {
      return Optional.empty();
    }
    boolean allHealthy =
        fit.rules().stream().flatMap(rule -> rule.peers().stream()).allMatch(region::healthy);
    return fit.orphans().stream()
        // Keep healthy surplus peers while a required peer is unhealthy; they may be needed as
        // replacements.
        .filter(peer -> allHealthy || view.needsReplacement(region, peer) || !region.healthy(peer))
        .filter(
            peer ->
                view.needsReplacement(region, peer)
                    || view.mayRemovePeer(peer.getStoreId(), region))
        .min(
            Comparator.comparing((Peer peer) -> !view.needsReplacement(region, peer))
                .thenComparing(region::isLeader)
                .thenComparing(region::healthy)
                .thenComparing(peer -> peer.getRole() != PeerRole.Learner)
                .thenComparing(Peer::getId))
        .flatMap(
            peer ->
                tryBuild(
                    view.change(region, KIND, "remove-extra-replica").remove(peer.getStoreId())));
  }

  /**
   * Builds the operator, or returns empty if it is not possible, such as when no peer can take over
   * as leader.
   */
  private static Optional<Operator> tryBuild(OperatorBuilder change) {
    try {
      return Optional.of(change.build());
    } catch (IllegalArgumentException notNow) {
      return Optional.empty();
    }
  }

  private static PeerRole roleFor(Rule rule) {
    return rule.role().votes() ? PeerRole.Voter : PeerRole.Learner;
  }
}
