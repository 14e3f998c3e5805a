package io.arrowraft.dashboard.stores;

import io.arrowraft.pd.operator.Operator;
import java.util.Map;

/** Explains why the placement driver creates each kind of operator. */
final class OperatorReasons {
  /** By the prefix of the operator's description. */
  private static final Map<String, String> REASONS =
      Map.ofEntries(
          Map.entry("admin-", "An administrator requested it."),
          Map.entry("balance-leader", "The stores lead different numbers of regions."),
          Map.entry("balance-region", "The stores hold different amounts of data."),
          Map.entry("evict-leader", "An administrator is moving all leaders off a store."),
          Map.entry("evict-full-store", "The disk of the leader's store is nearly full."),
          Map.entry("evict-slow-store", "The leader's store is slow."),
          Map.entry("fix-peer-role", "A replica's role differs from its placement rule."),
          Map.entry("grant-leader", "An administrator is moving all leaders to one store."),
          Map.entry("label-reject-leader", "A label of the leader's store rejects leaders."),
          Map.entry("leave-joint-state", "A membership change was interrupted."),
          Map.entry("make-up-replica", "The region has too few replicas."),
          Map.entry("merge-region", "The region is small enough to merge with its neighbor."),
          Map.entry("move-hot-", "The region is hot, and another store has less load."),
          Map.entry("move-to-better-location", "Another store isolates the replicas better."),
          Map.entry("primary-zone-", "The leader is outside its primary zone."),
          Map.entry("promote-learner", "A learner has caught up."),
          Map.entry("remove-damaged-replica", "A replica is corrupt."),
          Map.entry("remove-extra-replica", "The region has too many replicas."),
          Map.entry("replace-damaged-replica", "A replica is corrupt."),
          Map.entry("replace-down-replica", "A replica has been down for too long."),
          Map.entry("replace-offline-replica", "A replica's store is being drained."),
          Map.entry("rule-split-region", "A placement rule or a table starts inside the region."),
          Map.entry("scatter-region", "A client is spreading new regions across the stores."),
          Map.entry("shuffle-", "A shuffle scheduler is enabled for testing."),
          Map.entry("split-region", "A client requested the split."),
          Map.entry("transfer-hot-", "The region is hot, and another store has less load."));

  private OperatorReasons() {}

  static String of(Operator operator) {
    return REASONS.entrySet().stream()
        .filter(reason -> operator.description().startsWith(reason.getKey()))
        .map(Map.Entry::getValue)
        .findAny()
        .orElse(
            operator.kind() == Operator.Kind.ADMIN
                ? "An administrator or a client requested it."
                : "The region does not match its placement rules.");
  }
}
