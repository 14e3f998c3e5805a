package io.arrowraft.server.merge;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.MergedRegion;
import java.util.ArrayList;
import java.util.List;

/**
 * Maintains a region's merge history: the list, stored in its state, of regions that were merged
 * into it.
 */
public final class MergedRegions {
  /**
   * Maximum history length. Long enough for a replica that missed a merge to discover it much
   * later.
   */
  static final int MAX_HISTORY = 256;

  private MergedRegions() {}

  /**
   * Returns the target's history after a merge.
   *
   * @param ofSource the source's history, which the target inherits
   */
  public static List<MergedRegion> with(
      List<MergedRegion> known, List<MergedRegion> ofSource, Region source) {
    List<MergedRegion> all = new ArrayList<>(known);
    all.addAll(ofSource);
    all.add(
        MergedRegion.newBuilder()
            .setRegionId(source.getId())
            .setVersion(source.getRegionEpoch().getVersion())
            .build());
    return List.copyOf(all.subList(Math.max(0, all.size() - MAX_HISTORY), all.size()));
  }

  public static boolean contains(List<MergedRegion> merged, long regionId) {
    return merged.stream().anyMatch(each -> each.getRegionId() == regionId);
  }

  /** Returns whether older entries may have been dropped from the history. */
  public static boolean mayBeTruncated(List<MergedRegion> merged) {
    return merged.size() >= MAX_HISTORY;
  }
}
