package io.arrowraft.server.txn;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.region.RegionErrors;
import java.util.Arrays;

/**
 * A region's range of storage keys, with the key checks that a request must pass after the epoch
 * check.
 *
 * @param range the region's key range
 */
public record RegionBounds(Region region, KeyRange range) {

  public static RegionBounds of(Region region) {
    return new RegionBounds(
        region, KeyRange.of(region.getStartKey().toByteArray(), region.getEndKey().toByteArray()));
  }

  /** Returns the unencoded transactional keys whose versions the region contains. */
  public KeyRange userKeys() {
    return new KeyRange(
        Memcomparable.lowerBound(range.start()), Memcomparable.lowerBound(range.end()));
  }

  /** Rejects a key outside the region with {@code KeyNotInRegion}. */
  public void requireContains(byte[] key) {
    if (!range.contains(key)) {
      throw RegionErrors.keyNotInRegion(key, region);
    }
  }

  /** Rejects an exclusive upper bound outside the region. The region's end key is allowed. */
  public void requireContainsAsEnd(byte[] key) {
    byte[] end = range.end().unsafeArray();
    if (isBelowStart(key) || (end.length > 0 && Arrays.compareUnsigned(key, end) > 0)) {
      throw RegionErrors.keyNotInRegion(key, region);
    }
  }

  /**
   * Returns the greater of {@code key} and the region's start. An empty key means the start of the
   * key space.
   */
  public byte[] clampStart(byte[] key) {
    return isBelowStart(key) ? range.start().unsafeArray() : key;
  }

  /**
   * Returns the lesser of {@code key} and the region's end. An empty key means the end of the key
   * space.
   */
  public byte[] clampEnd(byte[] key) {
    byte[] end = range.end().unsafeArray();
    boolean endsFirst = end.length == 0 || Arrays.compareUnsigned(key, end) < 0;
    return key.length > 0 && endsFirst ? key : end;
  }

  private boolean isBelowStart(byte[] key) {
    return Arrays.compareUnsigned(key, range.start().unsafeArray()) < 0;
  }
}
