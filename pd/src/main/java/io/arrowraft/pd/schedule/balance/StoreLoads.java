package io.arrowraft.pd.schedule.balance;

import io.arrowraft.pd.flow.Rates;
import io.arrowraft.pd.flow.TrafficKind;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.operator.Step;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The expected load of each store for one kind of traffic, once the running operators complete. */
final class StoreLoads {
  private final TrafficKind aspect;
  private final TreeMap<Long, Rates> loads = new TreeMap<>();
  private final Rates mean;

  StoreLoads(ClusterView view, TrafficKind aspect) {
    this.aspect = aspect;
    for (StoreView store : view.stores()) {
      // Exclude columnar stores: heavy scans are expected there, and a moved learner loses its
      // column chunks.
      if (store.isUp() && !store.isDisconnected() && !store.isColumnar()) {
        loads.put(store.id(), view.hot().load(aspect, store.id()));
      }
    }
    view.running().stream()
        .filter(operator -> operator.kind() == Operator.Kind.HOT)
        .forEach(
            operator ->
                view.regions().find(operator.regionId()).ifPresent(r -> add(view, operator, r)));
    Rates sum = Rates.NONE;
    for (Rates load : loads.values()) {
      sum = sum.plus(load, 1);
    }
    this.mean = loads.isEmpty() ? sum : Rates.NONE.plus(sum, 1.0 / loads.size());
  }

  List<Long> stores() {
    return new ArrayList<>(loads.keySet());
  }

  double of(long store, Rates.Measure measure) {
    return loads.getOrDefault(store, Rates.NONE).of(measure);
  }

  double mean(Rates.Measure measure) {
    return mean.of(measure);
  }

  /** Shifts the given rates from one store to another. */
  void move(long from, long to, Rates rates) {
    loads.computeIfPresent(from, (id, load) -> load.plus(rates, -1));
    loads.computeIfPresent(to, (id, load) -> load.plus(rates, 1));
  }

  private void add(ClusterView view, Operator operator, RegionInfo region) {
    if (aspect == TrafficKind.READ) {
      addReads(view, operator, region);
      return;
    }
    Rates rates = view.hot().rates(region.id(), aspect.writes());
    for (Step step : operator.steps()) {
      if (aspect == TrafficKind.WRITE_LEADER && step instanceof Step.TransferLeader transfer) {
        move(region.leaderStore(), transfer.to().getStoreId(), rates);
      } else if (aspect == TrafficKind.WRITE && step instanceof Step.AddLearner add) {
        move(0, gainingStore(add, region), rates);
      } else if (aspect == TrafficKind.WRITE && step instanceof Step.RemovePeer remove) {
        move(losingStore(remove, region), 0, rates);
      }
    }
  }

  /**
   * Applies an operator's effect on reads. Leader reads move with the leadership, and follower
   * reads move to the replacement peer.
   */
  private void addReads(ClusterView view, Operator operator, RegionInfo region) {
    long from = 0;
    long to = 0;
    for (Step step : operator.steps()) {
      if (step instanceof Step.TransferLeader transfer) {
        move(
            region.leaderStore(), transfer.to().getStoreId(), view.hot().rates(region.id(), false));
      } else if (step instanceof Step.AddLearner add) {
        // Count the new peer's store even if the peer has already been added: it serves no reads
        // until the old peer is removed.
        to = add.peer().getStoreId();
      } else if (step instanceof Step.RemovePeer remove) {
        from = losingStore(remove, region);
      }
    }
    if (from != 0 && from != region.leaderStore()) {
      move(from, to, view.hot().reads(region.id(), from));
    }
  }

  /** Returns the store that gains the peer, or 0 if the peer has already been added. */
  private static long gainingStore(Step.AddLearner add, RegionInfo region) {
    long store = add.peer().getStoreId();
    return region.peerOn(store).isEmpty() ? store : 0;
  }

  /** Returns the store that loses the peer, or 0 if the peer has already been removed. */
  private static long losingStore(Step.RemovePeer remove, RegionInfo region) {
    long store = remove.peer().getStoreId();
    return region.peerOn(store).isPresent() ? store : 0;
  }
}
