package io.arrowraft.pd.placement;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.region.RegionKeyOrder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The preferred zone for the leaders of each key range: the range's zone, or else the cluster's.
 */
public final class PrimaryZones {
  /** The primary zone of the region keys from {@code start} up to, and excluding, {@code end}. */
  public record Range(ByteString start, ByteString end, String zone) {}

  /** Maps each key at which the zone changes to the new zone, which is empty for none. */
  private final TreeMap<ByteString, String> zones = new TreeMap<>(RegionKeyOrder.ORDER);

  /**
   * Creates the mapping.
   *
   * @param cluster the zone of all other keys; empty for none
   * @param ranges must not overlap
   */
  public PrimaryZones(String cluster, List<Range> ranges) {
    TreeMap<ByteString, String> all = new TreeMap<>(RegionKeyOrder.ORDER);
    for (Range range : ranges) {
      all.put(range.start(), range.zone());
      all.putIfAbsent(range.end(), cluster);
    }
    zones.put(ByteString.EMPTY, cluster);
    for (Map.Entry<ByteString, String> each : all.entrySet()) {
      if (!each.getValue().equals(zones.lastEntry().getValue())) {
        zones.put(each.getKey(), each.getValue());
      }
    }
  }

  /**
   * Checks a new primary zone, which is empty for none.
   *
   * @param known the zones of the stores that can hold leaders
   * @throws IllegalArgumentException if the zone is unknown
   */
  public static void requireKnown(String zone, Collection<String> known) {
    TreeSet<String> zones = new TreeSet<>(known);
    zones.remove("");
    if (!zone.isEmpty() && !zones.contains(zone)) {
      throw new IllegalArgumentException(
          "No store that can hold leaders is in zone '%s'. %s"
              .formatted(
                  zone,
                  zones.isEmpty()
                      ? "Start the stores with a label such as zone=a."
                      : "The known zones are: " + String.join(", ", zones) + "."));
    }
  }

  /** Returns the primary zone of a key, or an empty string if it has none. */
  public String at(ByteString key) {
    return zones.floorEntry(key).getValue();
  }

  /** Returns whether no key has a primary zone. */
  public boolean isEmpty() {
    return zones.size() == 1 && at(ByteString.EMPTY).isEmpty();
  }

  /** Returns the keys at which the primary zone changes, and at which regions must be split. */
  public List<ByteString> boundaries() {
    return List.copyOf(zones.tailMap(ByteString.EMPTY, false).keySet());
  }
}
