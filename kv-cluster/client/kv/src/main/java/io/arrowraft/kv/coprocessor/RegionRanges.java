package io.arrowraft.kv.coprocessor;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.Region;
import io.arrowraft.proto.metapb.Peer;
import java.util.List;

/**
 * Key ranges within one region, and the replica to read them from.
 *
 * @param region the region at the time the ranges were split
 * @param peer the replica to read from
 * @param replicaRead whether the request is a replica read, which a non-leader may serve
 * @param storeAddress {@code host:port} of the replica's store
 * @param ranges ascending, disjoint ranges of unencoded keys; never empty
 */
public record RegionRanges(
    Region region, Peer peer, boolean replicaRead, String storeAddress, List<KeyRange> ranges) {
  public RegionRanges {
    ranges = List.copyOf(ranges);
    if (ranges.isEmpty()) {
      throw new IllegalArgumentException("No key ranges were given for " + region);
    }
  }

  /** Returns a copy with different ranges for the same replica. */
  public RegionRanges withRanges(List<KeyRange> others) {
    return new RegionRanges(region, peer, replicaRead, storeAddress, others);
  }

  public long regionId() {
    return region.id();
  }

  /** Returns the host part of {@link #storeAddress}. */
  public String storeHost() {
    return storeAddress.substring(0, storeAddress.lastIndexOf(':'));
  }
}
