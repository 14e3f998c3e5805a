package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.errorpb.EpochNotMatch;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.metapb.Region;
import java.util.List;

/**
 * Adapts region boundaries for transactional clients, which decode them and fail on an invalid
 * encoding. A boundary created by raw data is replaced with the first valid encoded key at or after
 * it, which partitions transactional keys identically. The actual boundaries are returned in
 * separate fields for Arrowraft's client, whose raw and transactional APIs share region
 * information.
 */
final class EncodedBounds {
  private EncodedBounds() {}

  static Error in(Error error) {
    if (error.hasEpochNotMatch()) {
      List<Region> current = error.getEpochNotMatch().getCurrentRegionsList();
      List<Region> converted = of(current);
      return converted.equals(current)
          ? error
          : error.toBuilder()
              .setEpochNotMatch(EpochNotMatch.newBuilder().addAllCurrentRegions(converted))
              .build();
    }
    if (error.hasKeyNotInRegion()) {
      Error.Builder converted = error.toBuilder();
      converted
          .getKeyNotInRegionBuilder()
          .setStartKey(of(error.getKeyNotInRegion().getStartKey()))
          .setEndKey(of(error.getKeyNotInRegion().getEndKey()));
      return converted.build();
    }
    return error;
  }

  /**
   * Converts the regions' boundaries and omits regions that cannot contain any transactional key.
   */
  static List<Region> of(List<Region> regions) {
    return regions.stream()
        .map(EncodedBounds::of)
        .filter(
            converted ->
                converted.getEndKey().isEmpty()
                    || !converted.getStartKey().equals(converted.getEndKey()))
        .toList();
  }

  private static Region of(Region region) {
    ByteString start = of(region.getStartKey());
    ByteString end = of(region.getEndKey());
    return start.equals(region.getStartKey()) && end.equals(region.getEndKey())
        ? region
        : region.toBuilder()
            .setStartKey(start)
            .setEndKey(end)
            .setStoredStartKey(region.getStartKey())
            .setStoredEndKey(region.getEndKey())
            .build();
  }

  private static ByteString of(ByteString bound) {
    byte[] stored = bound.toByteArray();
    return stored.length == 0 || Memcomparable.isEncoded(stored)
        ? bound
        : ByteString.copyFrom(Memcomparable.encodedBound(Bytes.wrap(stored)).toByteArray());
  }
}
