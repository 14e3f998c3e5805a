package io.arrowraft.server.merge;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.state.KeyRanges;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the regions that now cover the range of a region that the placement driver no longer lists.
 */
final class Successors {
  /**
   * Maximum number of regions to fetch from the placement driver. Exceeds the number of regions
   * that one region can split into while a store is down.
   */
  static final int MAX = 10_000;

  private static final Comparator<Region> BY_VERSION =
      Comparator.comparingLong(region -> region.getRegionEpoch().getVersion());

  private Successors() {}

  /**
   * Returns the newest region that overlaps the range of {@code past}. If {@code past} was merged,
   * its target is no newer than this region. The target covers part of the range, but not
   * necessarily its start, which may have been split off earlier.
   *
   * @param past the region as known to a replica, which may have missed splits
   * @param found the regions that overlap its range, in key order
   * @return empty if the regions leave a gap or one is not newer than {@code past}, which means
   *     that not all have reported yet; also empty if {@code past} has reported in the meantime
   */
  static Optional<Region> newest(Region past, List<Region> found) {
    ByteString reached = past.getStartKey();
    for (Region region : found) {
      if (region.getId() == past.getId()
          || KeyRanges.compare(region.getStartKey(), reached) > 0
          || BY_VERSION.compare(region, past) <= 0) {
        return Optional.empty();
      }
      reached = region.getEndKey();
    }
    boolean covered = reached.isEmpty() || !KeyRanges.contains(past, reached.toByteArray());
    return covered ? found.stream().max(BY_VERSION) : Optional.empty();
  }
}
