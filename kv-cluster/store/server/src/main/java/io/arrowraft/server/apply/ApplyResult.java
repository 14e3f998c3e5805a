package io.arrowraft.server.apply;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.MergeState;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.core.MembershipChange;
import io.arrowraft.server.replica.EntryOutcome;
import io.arrowraft.server.split.SplitApply;
import io.arrowraft.server.state.RegionSizeStats;
import java.util.List;
import java.util.Optional;

/**
 * Result of applying a run of entries.
 *
 * @param region the region after the run
 * @param appliedIndex index of the last applied entry
 * @param outcomes one outcome per applied entry, in order
 * @param memberships membership changes that took effect, in order, with their indexes
 * @param children replicas that splits created on this store
 * @param removed whether this replica was removed from the region; if so, its data is deleted and
 *     its tombstone is durable
 * @param merging the merge that the region has prepared, if any
 * @param absorbed source replicas that were merged into this one; their tombstones are durable
 * @param awaited the dependency that blocks the next entry; that entry and later ones have no
 *     outcome yet
 * @param counts estimated size of the region's data
 * @param bytesWritten bytes written by these entries
 * @param keysWritten keys written or deleted by these entries
 */
public record ApplyResult(
    Region region,
    long appliedIndex,
    long appliedTerm,
    List<EntryOutcome> outcomes,
    List<AppliedMembership> memberships,
    List<SplitApply.NewReplica> children,
    boolean removed,
    Optional<MergeState> merging,
    List<RegionState> absorbed,
    Optional<ApplyDependency> awaited,
    RegionSizeStats counts,
    long bytesWritten,
    long keysWritten) {
  public ApplyResult {
    outcomes = List.copyOf(outcomes);
    memberships = List.copyOf(memberships);
    children = List.copyOf(children);
    absorbed = List.copyOf(absorbed);
  }

  /** Returns whether every entry took effect and changed only data. */
  public boolean changedDataOnly() {
    return !removed
        && outcomes.stream()
            .allMatch(outcome -> outcome.rejection().isEmpty() && outcome.parts().isEmpty());
  }

  /** A membership entry that took effect. */
  public record AppliedMembership(long index, MembershipChange change) {}
}
