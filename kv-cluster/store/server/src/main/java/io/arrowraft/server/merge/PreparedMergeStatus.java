package io.arrowraft.server.merge;

import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.MergeState;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.EngineReader;
import java.util.Optional;

/**
 * Status of a prepared merge, as determined from this store's replica of the target. {@code
 * CommitMerge} applies at only one target epoch, and the target records each merge. Any target
 * replica at a later epoch can therefore determine the outcome for the whole region.
 */
enum PreparedMergeStatus {
  /** The merge can still be committed. */
  OPEN,
  /**
   * The target has changed without committing the merge, so it can never be committed (correctness
   * rule 21).
   */
  IMPOSSIBLE,
  /** The merge was committed, but this store missed it. */
  DONE,
  /**
   * The target has no replica on this store, or its merge history does not reach back far enough.
   */
  UNKNOWN;

  /** Returns the status of {@code merge}, which region {@code sourceId} has prepared. */
  static PreparedMergeStatus of(EngineReader engine, long sourceId, MergeState merge) {
    Optional<RegionState> found = RegionRecords.regionState(engine, merge.getTarget().getId());
    if (found.isEmpty()) {
      return UNKNOWN;
    }
    RegionState target = found.get();
    if (MergedRegions.contains(target.getMergedList(), sourceId)) {
      return DONE;
    }
    return switch (target.getPhase()) {
      case NORMAL -> statusOfNormalTarget(target, merge);
      // A merging target cannot commit another merge until it is rolled back, which advances its
      // epoch.
      case MERGING -> isBefore(target, merge) ? OPEN : statusOfUnrecordedMerge(target, merge);
      // The snapshot that is being installed has not taken effect yet.
      case APPLYING -> OPEN;
      // A replica that was destroyed by a log entry has applied all earlier entries.
      case TOMBSTONE ->
          target.getRemovedIndex() != 0 || target.getMergedInto() != 0
              ? statusOfUnrecordedMerge(target, merge)
              : UNKNOWN;
      default -> UNKNOWN;
    };
  }

  private static PreparedMergeStatus statusOfNormalTarget(RegionState target, MergeState merge) {
    if (!isAfter(target.getRegion().getRegionEpoch(), merge.getTarget().getRegionEpoch())) {
      return OPEN;
    }
    return statusOfUnrecordedMerge(target, merge);
  }

  /**
   * Returns the merge status when the target is past the merge's epoch but has no record of the
   * merge. If the target replica has applied every log entry since that epoch, a committed merge
   * would have destroyed the calling source replica. The merge therefore did not happen, even if
   * the target's merge history is truncated.
   */
  private static PreparedMergeStatus statusOfUnrecordedMerge(RegionState target, MergeState merge) {
    boolean followed = merge.getTarget().getRegionEpoch().getVersion() >= target.getFollowedFrom();
    return followed || !MergedRegions.mayBeTruncated(target.getMergedList()) ? IMPOSSIBLE : UNKNOWN;
  }

  /**
   * Returns whether the target is at an earlier epoch than the merge expects. If so, any merge that
   * the target itself has prepared is rolled back before the target reaches the expected epoch.
   */
  private static boolean isBefore(RegionState target, MergeState merge) {
    return isAfter(merge.getTarget().getRegionEpoch(), target.getRegion().getRegionEpoch());
  }

  private static boolean isAfter(RegionEpoch epoch, RegionEpoch expected) {
    return epoch.getVersion() > expected.getVersion() || epoch.getConfVer() > expected.getConfVer();
  }
}
