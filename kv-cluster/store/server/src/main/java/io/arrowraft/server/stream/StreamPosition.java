package io.arrowraft.server.stream;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.state.InitialLog;

/**
 * A position in a region's log, with the state that determines whether subsequent writes take
 * effect. It has the same meaning on every replica.
 *
 * @param index the last entry that the consumer has received
 * @param version the region's epoch version after that entry
 * @param merging whether the region was prepared to merge into another at that entry
 */
public record StreamPosition(long regionId, long index, long version, boolean merging) {

  static StreamPosition of(Region region, long index, boolean merging) {
    return new StreamPosition(region.getId(), index, region.getRegionEpoch().getVersion(), merging);
  }

  /** Returns the initial position of a region created by a {@link StreamEvent.Split}. */
  public static StreamPosition startOf(Region part) {
    return of(part, InitialLog.INDEX, false);
  }

  StreamPosition after(StreamEvent.Logged entry) {
    if (entry instanceof StreamEvent.Split split) {
      return of(split.region(), entry.index(), false);
    } else if (entry instanceof StreamEvent.Merged merged) {
      return of(merged.region(), entry.index(), false);
    } else if (entry instanceof StreamEvent.MergeStateChanged changed) {
      return of(changed.region(), entry.index(), changed.merging());
    }
    return new StreamPosition(regionId, entry.index(), version, merging);
  }
}
