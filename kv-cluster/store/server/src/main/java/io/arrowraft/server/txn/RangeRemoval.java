package io.arrowraft.server.txn;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Removes all versions, locks and values in a range that is no longer used, such as that of a
 * dropped table. The removal is not transactional. Raw data under the same keys is kept.
 *
 * @param start encoded, inclusive; empty for the beginning of the key space
 * @param end encoded, exclusive; empty for the end of the key space
 * @param clamped whether a range that extends beyond the region is clamped instead of rejected
 */
public record RangeRemoval(byte[] start, byte[] end, boolean clamped) {
  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.LOCK, ColumnFamily.WRITE, ColumnFamily.DEFAULT);

  /** Returns the operations that remove the part of the range within a region. */
  public List<WriteBatch.Operation> in(Region region) {
    RegionBounds bounds = RegionBounds.of(region);
    if (!clamped) {
      bounds.requireContains(start);
      if (end.length > 0) {
        bounds.requireContainsAsEnd(end);
      }
    }
    byte[] first = bounds.clampStart(start);
    byte[] last = bounds.clampEnd(end);
    if (last.length > 0 && Arrays.compareUnsigned(first, last) >= 0) {
      return List.of();
    }
    List<WriteBatch.Operation> deletes = new ArrayList<>();
    for (ColumnFamily family : FAMILIES) {
      deletes.add(new WriteBatch.DeleteRange(family, first, last));
    }
    return deletes;
  }
}
