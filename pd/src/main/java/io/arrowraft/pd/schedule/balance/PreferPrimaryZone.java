package io.arrowraft.pd.schedule.balance;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.Scheduler;
import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Moves leaders into their primary zone. If a region has no voter there, it moves one, provided
 * that the placement rules are then satisfied as well as before. {@link ClusterView#mayLead} keeps
 * the other schedulers from moving the leaders out again.
 */
public final class PreferPrimaryZone implements Scheduler {
  public static final String NAME = "primary-zone-scheduler";

  /** Maximum number of regions examined per round. */
  private static final int EXAMINED_MAX = 4096;

  /** The start key of the region with which the next round continues. */
  private ByteString cursor = ByteString.EMPTY;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Operator.Kind kind() {
    return Operator.Kind.LEADER;
  }

  @Override
  public List<Operator> propose(ClusterView view, int maxOperators) {
    if (view.primaryZones().isEmpty()) {
      return List.of();
    }
    List<Operator> operators = new ArrayList<>();
    List<RegionInfo> regions = view.regions().startingAfter(cursor, true, EXAMINED_MAX);
    BooleanSupplier budget = view.searchBudget();
    for (RegionInfo region : regions) {
      cursor = region.startKey();
      if (operators.size() == maxOperators || !budget.getAsBoolean()) {
        return operators;
      }
      if (isMisplaced(view, region)) {
        Optional<Operator> operator =
            PeerMove.votersInPrimaryZone(view, region).isEmpty()
                ? moveVoter(view, region)
                : moveLeader(view, region);
        operator.ifPresent(view::assume);
        operator.ifPresent(operators::add);
      }
    }
    if (regions.size() < EXAMINED_MAX) {
      cursor = ByteString.EMPTY;
    }
    return operators;
  }

  /** A region that spans a boundary is split first, so that the other tables in it stay. */
  private static boolean isMisplaced(ClusterView view, RegionInfo region) {
    return !view.primaryZones().at(region.startKey()).isEmpty()
        && !view.isInPrimaryZone(region, region.leaderStore())
        && view.isFree(region)
        && view.rules().splitKeys(region.startKey(), region.endKey()).isEmpty();
  }

  private Optional<Operator> moveLeader(ClusterView view, RegionInfo region) {
    return view.successors(region).stream()
        .filter(peer -> view.isInPrimaryZone(region, peer.getStoreId()))
        .findFirst()
        .map(to -> LeaderMoves.transfer(region, to, kind(), "primary-zone-leader"));
  }

  private static Optional<Operator> moveVoter(ClusterView view, RegionInfo region) {
    if (!view.isHealthy(region)) {
      return Optional.empty();
    }
    Optional<StoreView> target =
        view.stores().stream()
            .filter(
                store -> view.takesPeer(store, region) && view.isInPrimaryZone(region, store.id()))
            .filter(store -> view.takesLeaders(store) && view.mayLead(region, store.id()))
            .min(Comparator.comparingDouble(store -> store.regionScore(0)));
    return target.flatMap(
        to ->
            region.peers().stream()
                .filter(peer -> peer.getRole() == PeerRole.Voter)
                .map(Peer::getStoreId)
                .filter(
                    from ->
                        view.mayRemovePeer(from, region) && PeerMove.fits(view, region, from, to))
                .max(Comparator.comparingDouble(from -> view.storeOrNull(from).regionScore(0)))
                .flatMap(
                    from ->
                        PeerMove.of(
                            view,
                            region,
                            from,
                            to,
                            Operator.Kind.REGION,
                            "primary-zone-replica",
                            true)));
  }
}
