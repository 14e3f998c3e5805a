package io.arrowraft.pd.service;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionKeyOrder;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The regions as one caller sees them. A region boundary is the key of a row, so no result depends
 * on where the boundaries are located inside a range that grants hide. For example:
 *
 * <pre>
 * regions   [a ........ h1) [h1 .. h2) [h2 ........ z)
 * hidden           [h ..................... i)
 * visible   [a .. h) [h ... placeholder ... i) [i .. z)
 * </pre>
 *
 * <p>A placeholder has an id that no store knows. A store rejects a request for it with the missing
 * privilege or, after a grant, with {@code RegionNotFound}. A region only shrinks, because a client
 * would skip rows if it assumed that a region ends later than it does.
 */
final class VisibleRegions {
  private static final long PLACEHOLDER_IDS = 1L << 62;

  /** The length of {@code t{id}_r}. */
  private static final int TABLE_PREFIX_BYTES = 11;

  private final RegionTree regions;

  /** The hidden ranges by start key. */
  private final NavigableMap<ByteString, KeyRange> hidden = new TreeMap<>(RegionKeyOrder::compare);

  VisibleRegions(RegionTree regions, List<KeyRange> hiddenRanges) {
    this.regions = regions;
    hiddenRanges.forEach(range -> hidden.put(range.getStartKey(), range));
  }

  Optional<RegionInfo> find(long id) {
    return regions.find(id).flatMap(this::shrunk);
  }

  Optional<RegionInfo> find(ByteString key) {
    Optional<KeyRange> around = hiddenAt(key);
    if (around.isEmpty()) {
      return regions.find(key).flatMap(this::shrunk);
    }
    KeyRange range = around.get();
    return regions
        .find(range.getStartKey())
        .flatMap(
            first ->
                !first.endKey().isEmpty()
                        && RegionKeyOrder.endsAfter(range.getEndKey(), first.endKey())
                    ? Optional.of(placeholder(range, first))
                    : shrunk(first));
  }

  /** Returns the region that ends where a visible region starts. */
  Optional<RegionInfo> before(RegionInfo region) {
    ByteString start = region.startKey();
    Map.Entry<ByteString, KeyRange> lower = hidden.lowerEntry(start);
    if (lower != null && lower.getValue().getEndKey().equals(start)) {
      return find(lower.getKey());
    }
    return regions
        .find(start)
        .flatMap(real -> real.startKey().equals(start) ? regions.before(real) : Optional.of(real))
        .flatMap(this::shrunk);
  }

  /** Like {@link RegionTree#scan}, but may stop at a key that no known region contains. */
  List<RegionInfo> scan(ByteString start, ByteString end, int limit, Predicate<RegionInfo> wanted) {
    if (hidden.isEmpty()) {
      return regions.scan(start, end, limit, wanted);
    }
    List<RegionInfo> found = new ArrayList<>();
    Optional<RegionInfo> next = find(start);
    while (found.size() < limit
        && next.filter(region -> RegionKeyOrder.endsAfter(end, region.startKey())).isPresent()) {
      next.filter(wanted).ifPresent(found::add);
      next = next.map(RegionInfo::endKey).filter(key -> !key.isEmpty()).flatMap(this::find);
    }
    return found;
  }

  /** Extends a range until its bounds are not hidden. The prefixes of tables are public. */
  KeyRange widened(ByteString start, ByteString end) {
    return KeyRange.newBuilder()
        .setStartKey(isTablePrefix(start) ? start : roundedDown(start))
        .setEndKey(isTablePrefix(end) ? end : roundedUp(end))
        .build();
  }

  private static boolean isTablePrefix(ByteString key) {
    byte[] encoded = key.toByteArray();
    if (encoded.length == 0 || !Memcomparable.isEncoded(encoded)) {
      return false;
    }
    Bytes plain = Memcomparable.decode(encoded, encoded.length);
    return encoded[0] == 't' && encoded[1] == (byte) 0x80 && plain.length() <= TABLE_PREFIX_BYTES;
  }

  private Optional<KeyRange> hiddenAt(ByteString key) {
    return Optional.ofNullable(hidden.floorEntry(key))
        .map(Map.Entry::getValue)
        .filter(range -> RegionKeyOrder.endsAfter(range.getEndKey(), key));
  }

  /** Returns the hidden range that contains a key other than as its start. */
  private Optional<KeyRange> hiding(ByteString key) {
    return hiddenAt(key).filter(range -> !range.getStartKey().equals(key));
  }

  private ByteString roundedDown(ByteString key) {
    return hiding(key).map(KeyRange::getStartKey).orElse(key);
  }

  private ByteString roundedUp(ByteString key) {
    return hiding(key).map(KeyRange::getEndKey).orElse(key);
  }

  private Optional<RegionInfo> shrunk(RegionInfo region) {
    ByteString start = roundedUp(region.startKey());
    ByteString end = roundedDown(region.endKey());
    if (start.equals(region.startKey()) && end.equals(region.endKey())) {
      return Optional.of(region);
    }
    // Rounding reaches an empty key only in the first and in the last hidden range.
    boolean vanishes =
        start.isEmpty() != region.startKey().isEmpty()
            || end.isEmpty() != region.endKey().isEmpty()
            || !RegionKeyOrder.endsAfter(end, start);
    return vanishes
        ? Optional.empty()
        : Optional.of(like(region, region.meta().toBuilder().setStartKey(start).setEndKey(end)));
  }

  private static RegionInfo placeholder(KeyRange range, RegionInfo first) {
    Region.Builder meta =
        first.meta().toBuilder()
            .setId(PLACEHOLDER_IDS + Integer.toUnsignedLong(range.getStartKey().hashCode()))
            .setStartKey(range.getStartKey())
            .setEndKey(range.getEndKey());
    // A client's cache must prefer every real region.
    meta.getRegionEpochBuilder().setVersion(1).setConfVer(1);
    return like(first, meta);
  }

  private static RegionInfo like(RegionInfo region, Region.Builder meta) {
    return new RegionInfo(
        meta.build(), region.leader(), region.term(), region.down(), region.pending(), 0, 0);
  }
}
