package io.arrowraft.pd.schedule.balance;

import io.arrowraft.pd.flow.HotRegion;
import io.arrowraft.pd.flow.Rates;
import io.arrowraft.pd.flow.TrafficKind;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.Scheduler;
import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.proto.metapb.Peer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Balances traffic by moving hot regions off the most loaded store, choosing the move that reduces
 * the imbalance most. Load on a leader (reads and leader writes) is moved by a leader transfer.
 * Replica writes and follower reads are moved by moving a peer. If a leader has no suitable
 * follower, its peer moves together with the leadership.
 */
public final class BalanceHot implements Scheduler {
  public static final String NAME = "balance-hot-region-scheduler";

  /** A store is overloaded if its load exceeds the mean by this factor. */
  private static final double OVERLOADED = 1.05;

  /**
   * Minimum benefit of a move, as a fraction of the region's traffic rate. The benefit is how much
   * the move lowers the greater of the source and target stores' loads.
   */
  private static final double GAIN_MIN = 0.5;

  /** Number of a store's hottest regions considered per attempt. */
  private static final int REGIONS_MAX = 32;

  /** The measures to balance for each kind of traffic, in priority order. */
  private static final Map<TrafficKind, List<Rates.Measure>> MEASURES =
      Map.of(
          TrafficKind.READ, List.of(Rates.Measure.QUERIES, Rates.Measure.BYTES),
          TrafficKind.WRITE, List.of(Rates.Measure.BYTES, Rates.Measure.KEYS),
          TrafficKind.WRITE_LEADER, List.of(Rates.Measure.QUERIES, Rates.Measure.KEYS));

  /**
   * A candidate move.
   *
   * @param load the target store's load before the move
   */
  private record Move(
      RegionInfo region, StoreView to, boolean leaderOnly, double gain, double load) {
    /**
     * Compares by gain, then prefers the less loaded target. Ties are common, because all moves off
     * a heavily overloaded store have the same gain.
     */
    boolean isBetterThan(Move other) {
      return other == null || gain > other.gain || (gain == other.gain && load < other.load);
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Operator.Kind kind() {
    return Operator.Kind.HOT;
  }

  @Override
  public List<Operator> propose(ClusterView view, int maxOperators) {
    List<Operator> operators = new ArrayList<>();
    for (TrafficKind aspect : TrafficKind.values()) {
      StoreLoads loads = new StoreLoads(view, aspect);
      for (Rates.Measure measure : MEASURES.get(aspect)) {
        if (operators.size() >= maxOperators) {
          return operators;
        }
        Optional<Operator> operator = rebalance(view, aspect, measure, loads);
        if (operator.isPresent()) {
          view.assume(operator.get());
          operators.add(operator.get());
          break;
        }
      }
    }
    return operators;
  }

  private Optional<Operator> rebalance(
      ClusterView view, TrafficKind aspect, Rates.Measure measure, StoreLoads loads) {
    Optional<Long> source =
        loads.stores().stream().max(Comparator.comparingDouble(id -> loads.of(id, measure)));
    if (source.isEmpty() || loads.of(source.get(), measure) <= OVERLOADED * loads.mean(measure)) {
      return Optional.empty();
    }
    long from = source.get();
    List<HotRegion> candidates =
        view.storeOrNull(from)
            .storePeers()
            .regionIds()
            .mapToObj(id -> view.hot().hot(aspect.writes(), id, from))
            .flatMap(Optional::stream)
            .filter(region -> loadsStore(view, aspect, region, from))
            .sorted(
                Comparator.comparingDouble((HotRegion region) -> -region.rates().of(measure))
                    .thenComparing(HotRegion::regionId))
            .limit(REGIONS_MAX)
            .toList();
    Move best = null;
    for (HotRegion each : candidates) {
      Optional<RegionInfo> region = view.regions().find(each.regionId());
      if (region.isPresent()
          && PeerMove.mayMove(view, region.get())
          && !isCoolingDown(view, aspect, region.get(), from)) {
        Move move = best(view, aspect, measure, loads, region.get(), each.rates(), from);
        best = move != null && move.isBetterThan(best) ? move : best;
      }
    }
    return best == null ? Optional.empty() : operator(view, aspect, best, from);
  }

  private static boolean loadsStore(
      ClusterView view, TrafficKind aspect, HotRegion hot, long store) {
    return view.regions()
        .find(hot.regionId())
        .filter(region -> region.peerOn(store).isPresent())
        .filter(
            region ->
                switch (aspect) {
                  case WRITE -> true;
                  case WRITE_LEADER -> region.leaderStore() == store;
                  case READ -> hot.storeId() == store;
                })
        .isPresent();
  }

  /**
   * Returns whether a recent move prevents moving the region off store {@code from}. If the new
   * move requires a leader transfer, any recent peer or leader move prevents it, because the
   * region's traffic has just been rebalanced. Otherwise it is prevented only if the leader is on
   * that store and was moved recently.
   */
  private static boolean isCoolingDown(
      ClusterView view, TrafficKind aspect, RegionInfo region, long from) {
    return requiresLeaderMove(aspect, region, from)
        ? view.movedRecently(region.id()) || view.leaderMovedRecently(region.id())
        : region.leaderStore() == from && view.leaderMovedRecently(region.id());
  }

  /** Returns whether relieving the source store requires moving the leader. */
  private static boolean requiresLeaderMove(TrafficKind aspect, RegionInfo region, long from) {
    return aspect != TrafficKind.WRITE && region.leaderStore() == from;
  }

  private static Move best(
      ClusterView view,
      TrafficKind aspect,
      Rates.Measure measure,
      StoreLoads loads,
      RegionInfo region,
      Rates rates,
      long from) {
    Move best = null;
    List<Peer> successors =
        requiresLeaderMove(aspect, region, from) ? view.successors(region) : List.<Peer>of();
    for (StoreView to : view.stores()) {
      double gain = gain(aspect, measure, loads, rates, from, to.id());
      if (gain <= 0) {
        continue;
      }
      boolean leaderOnly = successors.stream().anyMatch(p -> p.getStoreId() == to.id());
      Move move = new Move(region, to, leaderOnly, gain, loads.of(to.id(), measure));
      // Prefer a leader transfer, which is free, to a peer move, which copies the data.
      boolean better =
          (best != null && leaderOnly != best.leaderOnly()) ? leaderOnly : move.isBetterThan(best);
      if (better && (leaderOnly || takes(view, aspect, region, from, to))) {
        best = move;
      }
    }
    return best;
  }

  /** Returns whether a store can accept the peer and, if required, the leadership. */
  private static boolean takes(
      ClusterView view, TrafficKind aspect, RegionInfo region, long from, StoreView to) {
    return view.takesPeer(to, region)
        && !view.wouldUndo(region, from, to)
        && (!requiresLeaderMove(aspect, region, from)
            || (view.takesLeaders(to) && view.mayLead(region, to.id())))
        && view.mayRemovePeer(from, region)
        && PeerMove.fits(view, region, from, to);
  }

  /**
   * Returns by how much the move would lower the greater of the source and target stores' loads, or
   * 0 if the move is not worthwhile.
   */
  private static double gain(
      TrafficKind aspect,
      Rates.Measure measure,
      StoreLoads loads,
      Rates rates,
      long from,
      long to) {
    for (Rates.Measure other : MEASURES.get(aspect)) {
      double after = loads.of(to, other) + rates.of(other);
      double tolerable = Math.max(loads.of(from, other), OVERLOADED * loads.mean(other));
      if (other != measure && after > tolerable) {
        return 0; // The target store would be overloaded in bytes, keys or queries.
      }
    }
    double before = loads.of(from, measure);
    double after = Math.max(before - rates.of(measure), loads.of(to, measure) + rates.of(measure));
    double gain = before - after;
    return gain >= GAIN_MIN * rates.of(measure) ? gain : 0;
  }

  private Optional<Operator> operator(ClusterView view, TrafficKind aspect, Move move, long from) {
    String what = aspect.writes() ? "write" : "read";
    RegionInfo region = move.region();
    if (move.leaderOnly()) {
      return region
          .peerOn(move.to().id())
          .map(
              peer ->
                  LeaderMoves.transfer(region, peer, kind(), "transfer-hot-" + what + "-leader"));
    }
    return PeerMove.of(
        view,
        region,
        from,
        move.to(),
        kind(),
        "move-hot-" + what + "-peer",
        requiresLeaderMove(aspect, region, from));
  }
}
