package io.arrowraft.client.coprocessor;

import io.arrowraft.client.region.Region;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.metapb.Peer;
import java.util.List;

/**
 * Key ranges that lie in one region.
 *
 * @param region as it was when the ranges were cut
 * @param peer the replica that is read
 * @param replicaRead whether it is asked to serve without leading
 * @param storeAddress {@code host:port} of its store
 * @param ranges plain keys, ascending and apart, never empty
 */
public record RegionRanges(
    Region region, Peer peer, boolean replicaRead, String storeAddress, List<KeyRange> ranges) {
  public RegionRanges {
    ranges = List.copyOf(ranges);
    if (ranges.isEmpty()) {
      throw new IllegalArgumentException(region + " without ranges");
    }
  }

  /** Other ranges of the same replica. */
  public RegionRanges withRanges(List<KeyRange> others) {
    return new RegionRanges(region, peer, replicaRead, storeAddress, others);
  }

  public long regionId() {
    return region.id();
  }

  /** The host of {@link #storeAddress}, without the port. */
  public String storeHost() {
    return storeAddress.substring(0, storeAddress.lastIndexOf(':'));
  }
}
