package io.arrowraft.pd.schedule.round;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.operator.OperatorController;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.StorePeers;
import io.arrowraft.pd.schedule.Checker;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.pd.schedule.check.JointStateChecker;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Runs the checkers over all regions in batches. Regions whose heartbeat showed a change or a
 * possible problem are checked first.
 */
final class Patrol {
  private static final int SUSPECTS_MAX = 10_000;

  /**
   * Maximum number of regions per peer role checked in one round on a store that is down or being
   * drained.
   */
  private static final int LEAVING_MAX = 128;

  private final JointStateChecker joint = new JointStateChecker();
  private final List<Checker> checkers;
  private final LinkedHashSet<Long> suspects = new LinkedHashSet<>();
  private ByteString cursor = ByteString.EMPTY;
  private boolean atStart = true;
  private long passes;
  private long lastLeavingStore;

  /**
   * Creates a patrol.
   *
   * @param checkers the checkers in priority order
   */
  Patrol(List<Checker> checkers) {
    this.checkers = List.copyOf(checkers);
  }

  void reset() {
    suspects.clear();
    atStart = true;
    cursor = ByteString.EMPTY;
  }

  /** Returns the number of completed passes over all regions. */
  long passes() {
    return passes;
  }

  /** Marks a region to be checked with priority. */
  void suspect(long regionId) {
    if (suspects.size() < SUSPECTS_MAX) {
      suspects.add(regionId);
    }
  }

  /**
   * Queues a region for a priority check if its metadata changed or it has down peers, non-voters
   * or an unexpected replica count.
   */
  void onRegionReport(RegionInfo region, boolean shapeChanged, int replicas) {
    if (shapeChanged
        || !region.down().isEmpty()
        || region.peers().size() != replicas
        || region.peers().stream().anyMatch(Patrol::isNotVoter)) {
      suspect(region.id());
    }
  }

  private static boolean isNotVoter(Peer peer) {
    return peer.getRole() != PeerRole.Voter;
  }

  void run(ClusterView view, OperatorController controller) {
    int batch = view.config().get(ClusterSettings.PATROL_REGION_BATCH);
    checkSuspects(view, controller, batch);
    checkLeavingStores(view, controller);
    if (isBelowLimit(view, controller)) {
      visitNext(view, controller, batch);
    }
  }

  /** Checks the next batch of regions after the cursor, stopping at the end of the key space. */
  private void visitNext(ClusterView view, OperatorController controller, int batch) {
    List<RegionInfo> next = view.regions().startingAfter(cursor, atStart, batch);
    BooleanSupplier budget = view.searchBudget();
    for (RegionInfo region : next) {
      if (!isBelowLimit(view, controller) || !budget.getAsBoolean()) {
        return;
      }
      atStart = false;
      cursor = region.startKey();
      check(view, controller, region);
    }
    if (next.size() < batch) {
      atStart = true;
      cursor = ByteString.EMPTY;
      passes++;
    }
  }

  private void checkSuspects(ClusterView view, OperatorController controller, int batch) {
    BooleanSupplier budget = view.searchBudget();
    for (int i = 0; i < batch && !suspects.isEmpty() && budget.getAsBoolean(); i++) {
      Long id = suspects.iterator().next();
      suspects.remove(id);
      view.regions().find(id).ifPresent(region -> check(view, controller, region));
    }
  }

  /** Checks the stores that are down or being drained, resuming where the budget last ran out. */
  private void checkLeavingStores(ClusterView view, OperatorController controller) {
    BooleanSupplier budget = view.searchBudget();
    for (StoreView store : view.stores()) {
      if (store.id() > lastLeavingStore && store.mustLeave()) {
        checkStore(view, controller, store, budget);
        if (!budget.getAsBoolean()) {
          lastLeavingStore = store.id();
          return;
        }
      }
    }
    lastLeavingStore = 0;
  }

  private void checkStore(
      ClusterView view, OperatorController controller, StoreView store, BooleanSupplier budget) {
    List<Long> ids = new ArrayList<>();
    for (StorePeers.Kind kind : StorePeers.Kind.values()) {
      int count = store.storePeers().count(kind);
      int first = count == 0 ? 0 : view.random().nextInt(count);
      for (int i = 0; i < Math.min(count, LEAVING_MAX); i++) {
        ids.add(store.storePeers().at(kind, (first + i) % count));
      }
    }
    for (long id : ids) {
      if (!isBelowLimit(view, controller) || !budget.getAsBoolean()) {
        return;
      }
      view.regions().find(id).ifPresent(region -> check(view, controller, region));
    }
  }

  private static boolean isBelowLimit(ClusterView view, OperatorController controller) {
    return isBelowLimit(view, controller, Operator.Kind.REPLICA);
  }

  private static boolean isBelowLimit(
      ClusterView view, OperatorController controller, Operator.Kind kind) {
    return controller.count(kind) < view.config().limit(kind);
  }

  private void check(ClusterView view, OperatorController controller, RegionInfo region) {
    if (region.leader().isEmpty() || view.isTaken(region.id())) {
      return;
    }
    if (region.inJointState()) {
      begin(view, controller, joint.check(view, region));
      return;
    }
    for (Checker checker : checkers) {
      List<Operator> operators = checker.check(view, region);
      if (!operators.isEmpty()) {
        begin(view, controller, operators);
        return;
      }
    }
  }

  private void begin(ClusterView view, OperatorController controller, List<Operator> operators) {
    if (operators.isEmpty() || !isBelowLimit(view, controller, operators.get(0).kind())) {
      return;
    }
    boolean begun =
        operators.size() == 2
            ? controller.begin(operators.get(0), operators.get(1))
            : controller.begin(operators.get(0));
    if (begun) {
      operators.forEach(view::assume);
    }
  }
}
