package io.arrowraft.pd.service;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.proto.metapb.Region;
import java.util.Optional;

/** The format in which region boundaries are returned to a client. */
enum RegionBoundaryFormat {
  /** Boundaries exactly as stored, which may be arbitrary bytes. */
  STORED {
    @Override
    ByteString bound(ByteString stored) {
      return stored;
    }
  },

  /**
   * Memcomparable-encoded boundaries for transactional clients, which decode boundaries and fail on
   * an invalid encoding. A boundary created by raw data is rounded up to the next valid encoded
   * key. Rounding does not change which region any encoded key belongs to.
   */
  ENCODED {
    @Override
    ByteString bound(ByteString stored) {
      byte[] bound = stored.toByteArray();
      return bound.length == 0 || Memcomparable.isEncoded(bound)
          ? stored
          : ByteString.copyFrom(Memcomparable.encodedBound(Bytes.wrap(bound)).toByteArray());
    }
  };

  abstract ByteString bound(ByteString stored);

  Region of(RegionInfo region) {
    ByteString start = bound(region.startKey());
    ByteString end = bound(region.endKey());
    return start.equals(region.startKey()) && end.equals(region.endKey())
        ? region.meta()
        : region.meta().toBuilder().setStartKey(start).setEndKey(end).build();
  }

  /**
   * Returns the nearest region before the region that contains {@code key}, skipping regions whose
   * range is empty in this format.
   */
  Optional<RegionInfo> previous(VisibleRegions regions, ByteString key) {
    Optional<RegionInfo> found = regions.find(key).flatMap(regions::before);
    while (found.isPresent() && !shows(found.get())) {
      found = regions.before(found.get());
    }
    return found;
  }

  /**
   * Returns whether the region's range is non-empty in this format. If only raw keys lie between
   * its boundaries, both boundaries round to the same encoded key.
   */
  boolean shows(RegionInfo region) {
    return region.endKey().isEmpty() || !bound(region.startKey()).equals(bound(region.endKey()));
  }
}
