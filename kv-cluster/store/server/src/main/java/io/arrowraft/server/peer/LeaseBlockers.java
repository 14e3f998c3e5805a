package io.arrowraft.server.peer;

import io.arrowraft.proto.store.MergeState;
import io.arrowraft.server.merge.PreparedMerge;
import java.util.Optional;

/**
 * Tracks the conditions under which a replica must not use its leader lease: a proposed split, or a
 * proposed or prepared merge. Other stores may apply the entry first, elect a leader for the
 * resulting region and accept writes that this replica does not see (correctness rule 22). Splits
 * proposed by earlier leaders are safe, because a lease starts only after an entry of the current
 * term is applied. Confined to the region's event loop.
 */
final class LeaseBlockers {
  /**
   * Log index of the last split proposed by this replica; 0 once the entry at that index is
   * applied.
   */
  private long splitIndex;

  /**
   * Log index of the last merge proposed by this replica; 0 once the entry at that index is
   * applied.
   */
  private long mergeIndex;

  private Optional<PreparedMerge> merging = Optional.empty();

  void splitProposed(long index) {
    splitIndex = index;
  }

  void mergeProposed(long index) {
    mergeIndex = index;
  }

  /**
   * Records the applied index and merge state, and returns whether any of the splits or merges that
   * suspend the lease has changed.
   */
  boolean applied(long index, Optional<MergeState> mergingNow) {
    boolean merges = !merging.map(PreparedMerge::state).equals(mergingNow);
    boolean passed =
        (splitIndex != 0 && index >= splitIndex) || (mergeIndex != 0 && index >= mergeIndex);
    if (!merges && !passed) {
      return false;
    }
    splitIndex = index >= splitIndex ? 0 : splitIndex;
    mergeIndex = index >= mergeIndex ? 0 : mergeIndex;
    if (merges) {
      merging = mergingNow.map(PreparedMerge::new);
    }
    return true;
  }

  /** Returns the merge that this replica has prepared, if any. */
  Optional<PreparedMerge> merging() {
    return merging;
  }

  /** Returns whether a merge is proposed or prepared, in which case requests must be rejected. */
  boolean isMerging() {
    return mergeIndex != 0 || merging.isPresent();
  }

  boolean isBlocking() {
    return splitIndex != 0 || isMerging();
  }
}
