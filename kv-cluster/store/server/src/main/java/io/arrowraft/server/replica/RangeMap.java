package io.arrowraft.server.replica;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.state.KeyRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Tracks the key ranges held by this store's regions and reserved by incoming snapshots. A range is
 * held until its data is deleted, so a range that is free in this map is also free on disk.
 * Confined to the control loop.
 */
public final class RangeMap {
  private final Map<Long, Region> held = new TreeMap<>();
  private final Map<Long, Region> reserved = new TreeMap<>();

  private boolean reservationsSuspended;

  public void hold(Region region) {
    held.put(region.getId(), region);
  }

  public void remove(long regionId) {
    held.remove(regionId);
    reserved.remove(regionId);
  }

  /**
   * Returns another region whose held or reserved range overlaps {@code incoming}, if any.
   *
   * @param covered selects the ids of regions that are allowed to hold part of the range
   */
  public Optional<Region> conflict(Region incoming, LongPredicate covered) {
    for (Region region : overlapping(held, incoming)) {
      if (!covered.test(region.getId())) {
        return Optional.of(region);
      }
    }
    return overlapping(reserved, incoming).stream().findFirst();
  }

  /** Returns the other regions that hold part of the range of {@code incoming}. */
  public List<Region> holders(Region incoming) {
    return overlapping(held, incoming);
  }

  /**
   * Returns the regions on this store that are adjacent to {@code region} and have an epoch version
   * below {@code version}.
   */
  public List<Region> olderNeighbours(Region region, long version) {
    List<Region> found = new ArrayList<>();
    for (Region other : held.values()) {
      boolean adjoins = KeyRanges.adjoin(region, other) || KeyRanges.adjoin(other, region);
      if (adjoins && other.getRegionEpoch().getVersion() < version) {
        found.add(other);
      }
    }
    return found;
  }

  /** Reserves a range for a snapshot, if it is free. */
  public boolean reserve(Region incoming, LongPredicate covered) {
    if (reservationsSuspended
        || reserved.containsKey(incoming.getId())
        || conflict(incoming, covered).isPresent()) {
      return false;
    }
    reserved.put(incoming.getId(), incoming);
    return true;
  }

  /** Denies all further reservations until they are resumed, and returns the existing ones. */
  public List<Region> suspendReservations() {
    reservationsSuspended = true;
    return List.copyOf(reserved.values());
  }

  public void resumeReservations() {
    reservationsSuspended = false;
  }

  public void release(long regionId) {
    reserved.remove(regionId);
  }

  private static List<Region> overlapping(Map<Long, Region> regions, Region incoming) {
    List<Region> found = new ArrayList<>();
    for (Region region : regions.values()) {
      if (region.getId() != incoming.getId() && KeyRanges.overlap(region, incoming)) {
        found.add(region);
      }
    }
    return found;
  }
}
