package io.arrowraft.pd.state;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Region;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The region records of the state, by id and in key order. Every member maintains the key order, so
 * that a new leader builds its region tree without searches in random order.
 */
final class PersistedRegions {
  private static final Comparator<Region> KEY_ORDER =
      Comparator.comparing(Region::getStartKey, ByteString.unsignedLexicographicalComparator())
          .thenComparingLong(Region::getId);

  private final TreeMap<Long, Region> byId = new TreeMap<>();
  private final TreeSet<Region> byKey = new TreeSet<>(KEY_ORDER);

  /** Returns the record of a region, or null if there is none. */
  Region get(long id) {
    return byId.get(id);
  }

  void put(Region region) {
    remove(region.getId());
    byId.put(region.getId(), region);
    byKey.add(region);
  }

  /** Returns whether the region had a record. */
  boolean remove(long id) {
    Region removed = byId.remove(id);
    return removed != null && byKey.remove(removed);
  }

  void replaceWith(PersistedRegions other) {
    byId.clear();
    byId.putAll(other.byId);
    byKey.clear();
    byKey.addAll(other.byKey);
  }

  Collection<Region> byId() {
    return Collections.unmodifiableCollection(byId.values());
  }

  Collection<Region> byKey() {
    return Collections.unmodifiableCollection(byKey);
  }
}
