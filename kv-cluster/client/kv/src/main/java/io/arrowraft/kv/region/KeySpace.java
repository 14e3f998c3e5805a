package io.arrowraft.kv.region;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;

/** The two key spaces, which differ in how their keys are encoded in region boundaries. */
public enum KeySpace {
  /** Region keys are memcomparable-encoded. */
  TRANSACTIONAL,
  /** Region keys are not encoded. */
  RAW;

  /**
   * Encodes {@code key} as a region key, the form in which keys are compared with region
   * boundaries.
   */
  public Bytes regionKey(Bytes key) {
    return this == RAW || key.isEmpty() ? key : Bytes.wrap(Memcomparable.encode(key));
  }

  /**
   * Returns whether a range with the end key {@code end} (empty for unbounded) stops at or before
   * the end of the region.
   */
  public boolean endsIn(Region region, Bytes end) {
    return region.endKey().isEmpty()
        || (!end.isEmpty() && regionKey(end).compareTo(region.endKey()) <= 0);
  }

  /**
   * Returns the smallest key whose region key is at least the region boundary {@code bound}. An
   * empty boundary yields an empty key.
   */
  public Bytes keyAt(Bytes bound) {
    return this == RAW || bound.isEmpty() ? bound : Memcomparable.lowerBound(bound);
  }

  /**
   * Returns the bound of a scan that stops at a region boundary: the boundary's key, which shows a
   * store that enforces grants that the scan stays within a table. If the boundary is not the
   * encoding of a key, returns the empty key, at which a store also stops at the boundary.
   */
  public Bytes scanBound(Bytes boundary) {
    Bytes key = keyAt(boundary);
    return this == TRANSACTIONAL && regionKey(key).equals(boundary) ? key : Bytes.EMPTY;
  }
}
