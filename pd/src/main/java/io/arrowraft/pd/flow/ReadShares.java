package io.arrowraft.pd.flow;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Read traffic served by followers, indexed by region and by store. A store reports only its
 * busiest replicas, so a replica that is no longer reported has cooled down.
 */
final class ReadShares {
  /** An entry is removed when all of its rates fall below this value. */
  private static final double NOTHING = 0.5;

  /** The read traffic of one follower replica. */
  static final class Share {
    private final long regionId;
    private final long storeId;
    private Rates rates = Rates.NONE;
    private int hits;
    private long atNanos;

    Share(long regionId, long storeId, long atNanos) {
      this.regionId = regionId;
      this.storeId = storeId;
      this.atNanos = atNanos;
    }

    long regionId() {
      return regionId;
    }

    long storeId() {
      return storeId;
    }

    Rates rates() {
      return rates;
    }

    int hits() {
      return hits;
    }

    long atNanos() {
      return atNanos;
    }

    /** Updates the moving average with a reported sample. */
    void report(Rates sample, double part, long nowNanos) {
      rates = rates.towards(sample, part);
      atNanos = nowNanos;
    }

    /** Copies the rates and hot degree of another replica. */
    void inherit(Share other) {
      rates = other.rates;
      hits = other.hits;
    }

    void judged(int newHits) {
      hits = newHits;
    }

    boolean isNothing() {
      return hits == 0
          && rates.bytes() < NOTHING
          && rates.keys() < NOTHING
          && rates.queries() < NOTHING;
    }
  }

  private final TreeMap<Long, TreeMap<Long, Share>> byRegion = new TreeMap<>();
  private final Map<Long, Set<Long>> regionsByStore = new HashMap<>();

  void clear() {
    byRegion.clear();
    regionsByStore.clear();
  }

  /** Returns the entry of a replica, or null if it serves no reads. */
  Share find(long regionId, long storeId) {
    Map<Long, Share> shares = byRegion.get(regionId);
    return shares == null ? null : shares.get(storeId);
  }

  /** Returns the entry of a replica, creating it if necessary. */
  Share begin(long regionId, long storeId, long nowNanos) {
    regionsByStore.computeIfAbsent(storeId, id -> new TreeSet<>()).add(regionId);
    return byRegion
        .computeIfAbsent(regionId, id -> new TreeMap<>())
        .computeIfAbsent(storeId, id -> new Share(regionId, storeId, nowNanos));
  }

  void remove(Share share) {
    TreeMap<Long, Share> shares = byRegion.get(share.regionId());
    shares.remove(share.storeId());
    if (shares.isEmpty()) {
      byRegion.remove(share.regionId());
    }
    Set<Long> regions = regionsByStore.get(share.storeId());
    regions.remove(share.regionId());
    if (regions.isEmpty()) {
      regionsByStore.remove(share.storeId());
    }
  }

  /** Returns all entries of a region. */
  List<Share> of(long regionId) {
    TreeMap<Long, Share> shares = byRegion.get(regionId);
    return shares == null ? List.of() : List.copyOf(shares.values());
  }

  /** Returns all entries of a store, ordered by region id. */
  List<Share> on(long storeId) {
    List<Share> shares = new ArrayList<>();
    regionsByStore
        .getOrDefault(storeId, Set.of())
        .forEach(region -> shares.add(byRegion.get(region).get(storeId)));
    return shares;
  }

  /** Returns all entries, ordered by region id. */
  List<Share> all() {
    return byRegion.values().stream().map(TreeMap::values).flatMap(Collection::stream).toList();
  }
}
