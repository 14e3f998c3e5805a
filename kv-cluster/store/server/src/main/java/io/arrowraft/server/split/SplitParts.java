package io.arrowraft.server.split;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.NewRegion;
import io.arrowraft.proto.store.SplitCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * The regions that result from a split. The original region keeps its id and the last part, so that
 * a table loaded in key order keeps growing in the same region.
 *
 * @param children the new regions, in key order
 * @param remainder the original region with its remaining range
 */
public record SplitParts(List<Region> children, Region remainder) {
  /** Returns the parts for a command that has passed validation. */
  public static SplitParts of(Region region, SplitCommand command) {
    long version = region.getRegionEpoch().getVersion() + command.getPartsCount();
    List<Region> children = new ArrayList<>(command.getPartsCount());
    ByteString start = region.getStartKey();
    for (NewRegion part : command.getPartsList()) {
      children.add(child(region, start, part, version));
      start = part.getSplitKey();
    }
    Region.Builder remainder = region.toBuilder().setStartKey(start);
    remainder.getRegionEpochBuilder().setVersion(version);
    return new SplitParts(List.copyOf(children), remainder.build());
  }

  /** Returns all regions that cover the original range, in key order. */
  List<Region> all() {
    List<Region> all = new ArrayList<>(children);
    all.add(remainder);
    return all;
  }

  private static Region child(Region parent, ByteString start, NewRegion part, long version) {
    Region.Builder child =
        Region.newBuilder()
            .setId(part.getRegionId())
            .setStartKey(start)
            .setEndKey(part.getSplitKey())
            .setRegionEpoch(parent.getRegionEpoch().toBuilder().setVersion(version));
    for (int i = 0; i < parent.getPeersCount(); i++) {
      child.addPeers(parent.getPeers(i).toBuilder().setId(part.getPeerIds(i)));
    }
    return child.build();
  }
}
