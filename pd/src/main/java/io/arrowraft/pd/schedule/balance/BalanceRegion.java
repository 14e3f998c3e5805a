package io.arrowraft.pd.schedule.balance;

import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.StorePeers;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.Scheduler;
import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.pd.settings.ClusterSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/** Balances the amount of data per store, taking store weights and free disk space into account. */
public final class BalanceRegion implements Scheduler {
  /** Number of regions tried before a source store is skipped for this round. */
  private static final int TRIES = 10;

  /**
   * Tolerated imbalance as a fraction of a store's peer count. Avoids needless moves between large
   * stores.
   */
  private static final double TOLERANCE = 0.005;

  /**
   * Number of the fullest stores to skip, because the previous round used up its budget on them.
   * Placement rules can forbid every move from a large group of stores.
   */
  private int skipped;

  private record Scored(StoreView store, double score) {}

  @Override
  public String name() {
    return "balance-region-scheduler";
  }

  @Override
  public Operator.Kind kind() {
    return Operator.Kind.REGION;
  }

  @Override
  public List<Operator> propose(ClusterView view, int maxOperators) {
    List<Operator> operators = new ArrayList<>();
    double tolerance = tolerance(view);
    BooleanSupplier budget = view.searchBudget();
    int first = skipped;
    skipped = 0;
    while (operators.size() < maxOperators && budget.getAsBoolean()) {
      Optional<Operator> operator = best(view, tolerance, first, budget);
      if (operator.isEmpty()) {
        break;
      }
      view.assume(operator.get());
      operators.add(operator.get());
    }
    return operators;
  }

  private Optional<Operator> best(
      ClusterView view, double tolerance, int first, BooleanSupplier budget) {
    List<StoreView> byScore =
        view.stores().stream()
            .filter(store -> store.isUp() && !store.isDown())
            .map(store -> new Scored(store, store.regionScore(0)))
            .sorted(Comparator.comparingDouble(Scored::score))
            .map(Scored::store)
            .toList();
    long typicalMib = meanMib(view);
    // Exclude stores that cannot accept peers now, to avoid a futile search for regions to move.
    List<StoreView> targets =
        byScore.stream().filter(store -> view.takesPeers(store, typicalMib)).toList();
    if (targets.isEmpty()) {
      return Optional.empty();
    }
    for (int i = byScore.size() - 1 - first; i >= 0; i--) {
      if (!budget.getAsBoolean()) {
        skipped = byScore.size() - 1 - i;
        break;
      }
      StoreView source = byScore.get(i);
      if (!reducesImbalance(source, targets.get(0), 1, tolerance)) {
        break;
      }
      Optional<Operator> move = outOf(view, source, targets, tolerance);
      if (move.isPresent()) {
        return move;
      }
    }
    return Optional.empty();
  }

  /**
   * Returns an operator that moves a peer off the source store, preferring a region that has not
   * been moved recently. If every sampled region was moved recently, one moves anyway, provided
   * that the move neither returns it to a store it just left nor moves a just-added peer. No store
   * therefore has to wait for a cooldown to end.
   */
  private Optional<Operator> outOf(
      ClusterView view, StoreView source, List<StoreView> targets, double tolerance) {
    List<RegionInfo> movedRecently = new ArrayList<>();
    boolean others = false;
    for (int tries = 0; tries < TRIES; tries++) {
      Optional<RegionInfo> region = pick(view, source, tries);
      if (region.isEmpty()) {
        continue;
      }
      if (view.movedRecently(region.get().id())) {
        movedRecently.add(region.get());
        continue;
      }
      others = true;
      Optional<Operator> move = move(view, region.get(), source, targets, tolerance);
      if (move.isPresent()) {
        return move;
      }
    }
    for (RegionInfo region : others ? List.<RegionInfo>of() : movedRecently) {
      Optional<Operator> move = move(view, region, source, targets, tolerance);
      if (move.isPresent()) {
        return move;
      }
    }
    return Optional.empty();
  }

  private Optional<Operator> move(
      ClusterView view,
      RegionInfo region,
      StoreView source,
      List<StoreView> targets,
      double tolerance) {
    if (!view.mayRemovePeer(source.id(), region)
        || view.hot().isHot(region.id())
        || !PeerMove.mayMove(view, region)) {
      return Optional.empty();
    }
    for (StoreView target : targets) {
      if (!reducesImbalance(source, target, region.mib(), tolerance)) {
        break;
      }
      if (view.takesPeer(target, region)
          && !view.wouldUndo(region, source.id(), target)
          && PeerMove.fits(view, region, source.id(), target)) {
        return PeerMove.of(view, region, source.id(), target, kind(), "balance-region");
      }
    }
    return Optional.empty();
  }

  /** Picks a random region, trying followers first because they move without a leader transfer. */
  private static Optional<RegionInfo> pick(ClusterView view, StoreView source, int tries) {
    StorePeers.Kind first =
        tries < TRIES - 4
            ? StorePeers.Kind.FOLLOWER
            : tries < TRIES - 1 ? StorePeers.Kind.LEADER : StorePeers.Kind.LEARNER;
    OptionalLong id = source.storePeers().pick(first, view.random());
    return id.isPresent() ? view.regions().find(id.getAsLong()) : Optional.empty();
  }

  /**
   * Returns whether the source's score would still exceed the target's after the move, allowing for
   * the tolerance.
   */
  private static boolean reducesImbalance(
      StoreView source, StoreView target, long mib, double tolerance) {
    double slack = Math.max(mib, tolerance);
    return source.regionScore(-slack) > target.regionScore(slack);
  }

  private static double tolerance(ClusterView view) {
    int maxRegions = 0;
    for (StoreView store : view.stores()) {
      maxRegions = Math.max(maxRegions, store.storePeers().regions());
    }
    double set = view.config().get(ClusterSettings.TOLERANT_SIZE_RATIO);
    return meanMib(view) * (set > 0 ? set : Math.max(1, maxRegions * TOLERANCE));
  }

  private static long meanMib(ClusterView view) {
    long mib = 0;
    long peers = 0;
    for (StoreView store : view.stores()) {
      mib += store.storePeers().mib();
      peers += store.storePeers().regions();
    }
    return peers == 0 ? 1 : Math.max(1, mib / peers);
  }
}
