package io.arrowraft.server.state;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Region;
import java.util.Arrays;

/** Operations on key ranges. An empty end key means the end of the key space. */
public final class KeyRanges {
  private KeyRanges() {}

  public static boolean contains(Region region, byte[] key) {
    return compare(region.getStartKey(), key) <= 0
        && (region.getEndKey().isEmpty() || compare(region.getEndKey(), key) > 0);
  }

  /** Returns whether the key is in the region and is not its start key, as a split key must be. */
  public static boolean containsInside(Region region, byte[] key) {
    return compare(region.getStartKey(), key) < 0
        && (region.getEndKey().isEmpty() || compare(region.getEndKey(), key) > 0);
  }

  /** Returns whether the region overlaps {@code [start, end)}. */
  public static boolean overlap(Region region, byte[] start, byte[] end) {
    return overlap(
        region,
        Region.newBuilder()
            .setStartKey(ByteString.copyFrom(start))
            .setEndKey(ByteString.copyFrom(end))
            .build());
  }

  /** Returns whether {@code right} starts where {@code left} ends. */
  public static boolean adjoin(Region left, Region right) {
    return !left.getEndKey().isEmpty() && left.getEndKey().equals(right.getStartKey());
  }

  public static boolean overlap(Region left, Region right) {
    return beginsBeforeEnd(left, right) && beginsBeforeEnd(right, left);
  }

  /** Compares two keys as unsigned bytes. */
  public static int compare(ByteString left, byte[] right) {
    return Arrays.compareUnsigned(left.toByteArray(), right);
  }

  /** Compares two keys as unsigned bytes. */
  public static int compare(ByteString left, ByteString right) {
    return ByteString.unsignedLexicographicalComparator().compare(left, right);
  }

  private static boolean beginsBeforeEnd(Region one, Region other) {
    return other.getEndKey().isEmpty() || compare(one.getStartKey(), other.getEndKey()) < 0;
  }
}
