package io.arrowraft.kv.region;

import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.LruCache;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * LRU cache of regions, indexed by start key. Entries never overlap: adding a region evicts all
 * entries that it overlaps.
 */
public final class RegionCache {
  private static final int PREDECESSOR_PADDING_BYTES = 16;

  private final EventLoop loop;
  private final PdClient pd;
  private final TreeMap<Bytes, Region> byStart = new TreeMap<>();

  /** Start keys by region id, least recently used first. */
  private final LruCache<Long, Bytes> byUse;

  /** The ids of the entries that only {@link #lastKnown} returns. */
  private final Set<Long> invalid = new HashSet<>();

  private final Map<Bytes, CompletableFuture<Optional<Region>>> lookups = new TreeMap<>();

  RegionCache(EventLoop loop, PdClient pd, int regionsMax) {
    this.loop = loop;
    this.pd = pd;
    this.byUse =
        LruCache.ofEntries(
            regionsMax,
            (id, start) -> {
              byStart.remove(start);
              invalid.remove(id);
            });
  }

  /** Returns the cached region that contains a region key, if any. */
  Optional<Region> cached(Bytes regionKey) {
    return lastKnown(regionKey).filter(this::isValid);
  }

  /**
   * Like {@link #cached}, but includes an invalidated region. A request that cannot reach the
   * leader invalidates the region, although a replica in the client's zone can still serve stale
   * reads.
   */
  Optional<Region> lastKnown(Bytes regionKey) {
    Map.Entry<Bytes, Region> entry = byStart.floorEntry(regionKey);
    if (entry == null || !entry.getValue().contains(regionKey)) {
      return Optional.empty();
    }
    byUse.get(entry.getValue().id());
    return Optional.of(entry.getValue());
  }

  /**
   * Returns the cached region that contains the keys immediately below {@code bound}. An empty
   * bound means the end of the key space.
   */
  Optional<Region> cachedBelow(Bytes bound) {
    return lastKnownBelow(bound).filter(this::isValid);
  }

  Optional<Region> lastKnownBelow(Bytes bound) {
    Map.Entry<Bytes, Region> entry =
        bound.isEmpty() ? byStart.lastEntry() : byStart.lowerEntry(bound);
    if (entry == null
        || !(entry.getValue().endKey().isEmpty()
            || (!bound.isEmpty() && entry.getValue().endKey().compareTo(bound) >= 0))) {
      return Optional.empty();
    }
    byUse.get(entry.getValue().id());
    return Optional.of(entry.getValue());
  }

  /**
   * Returns the region that contains a region key, querying the placement driver on a cache miss.
   * Returns empty if there is no such region.
   */
  CompletableFuture<Optional<Region>> find(Bytes regionKey) {
    Optional<Region> known = cached(regionKey);
    if (known.isPresent()) {
      return CompletableFuture.completedFuture(known);
    }
    CompletableFuture<Optional<Region>> running = lookups.get(regionKey);
    if (running != null) {
      return running;
    }
    CompletableFuture<Optional<Region>> lookup = new CompletableFuture<>();
    lookups.put(regionKey, lookup);
    Async.on(loop, pd.region(regionKey).thenApply(RegionCache::usable))
        .whenComplete(
            (found, failure) -> {
              lookups.remove(regionKey);
              if (failure == null) {
                found.ifPresent(this::add);
              }
              Async.complete(lookup, found, failure);
            });
    return lookup;
  }

  /**
   * Caches a region returned by the placement driver, unless the cache already has the same or
   * newer information from the stores. Of two overlapping regions, the one with the higher epoch
   * version is newer.
   */
  void renew(PdRegion described) {
    usable(Optional.of(described))
        .filter(
            region ->
                overlapped(region).stream()
                    .filter(this::isValid)
                    .noneMatch(
                        known ->
                            known.isSameVersion(region)
                                || known.epoch().getVersion() > region.epoch().getVersion()))
        .ifPresent(this::add);
  }

  private boolean isValid(Region region) {
    return invalid.isEmpty() || !invalid.contains(region.id());
  }

  private List<Region> overlapped(Region region) {
    List<Region> overlapped = new ArrayList<>();
    Map.Entry<Bytes, Region> entry =
        region.endKey().isEmpty() ? byStart.lastEntry() : byStart.lowerEntry(region.endKey());
    while (entry != null && entry.getKey().compareTo(region.startKey()) > 0) {
      overlapped.add(entry.getValue());
      entry = byStart.lowerEntry(entry.getKey());
    }
    if (entry != null && entry.getValue().contains(region.startKey())) {
      overlapped.add(entry.getValue());
    }
    return overlapped;
  }

  /** Adds a region and evicts all entries that it overlaps. */
  void add(Region region) {
    evict(region.id());
    overlapped(region).forEach(old -> evict(old.id()));
    byStart.put(region.startKey(), region);
    byUse.put(region.id(), region.startKey());
  }

  /** Makes the next lookup reload {@code region}, unless the cached entry has a different epoch. */
  void invalidate(Region region) {
    Bytes start = byUse.get(region.id());
    if (start != null && byStart.get(start).isSameVersion(region)) {
      invalid.add(region.id());
    }
  }

  /** Invalidates {@code region} and adds the regions that a store reported as its replacements. */
  void replace(Region region, List<io.arrowraft.proto.metapb.Region> current) {
    invalidate(region);
    for (io.arrowraft.proto.metapb.Region now : current) {
      if (now.getPeersCount() > 0) {
        // The store lists the leader as the first peer.
        add(Region.of(now, Optional.of(now.getPeers(0))));
      }
    }
  }

  /**
   * Updates the cached leader, provided that the cached entry still has the epoch of {@code
   * region}.
   */
  void updateLeader(Region region, Peer leader) {
    Bytes start = byUse.get(region.id());
    if (start != null && byStart.get(start).isSameVersion(region)) {
      byStart.put(start, region.withLeader(leader));
    }
  }

  int size() {
    return byStart.size() - invalid.size();
  }

  /**
   * Converts a placement driver result to a region. Returns empty for a region without peers,
   * because it cannot serve requests and the placement driver will soon have newer information.
   */
  private static Optional<Region> usable(Optional<PdRegion> found) {
    return found
        .filter(info -> !info.peers().isEmpty())
        .map(info -> Region.of(info.meta(), info.leader()));
  }

  private void evict(long regionId) {
    invalid.remove(regionId);
    Bytes start = byUse.remove(regionId);
    if (start != null) {
      byStart.remove(start);
    }
  }

  /** Returns a key that is below {@code bound} and approximates its immediate predecessor. */
  static Bytes justBelow(Bytes bound) {
    byte[] source = bound.unsafeArray();
    if (source.length > 0 && source[source.length - 1] == 0) {
      return Bytes.wrap(Arrays.copyOf(source, source.length - 1));
    }
    byte[] below = Arrays.copyOf(source, source.length + PREDECESSOR_PADDING_BYTES);
    Arrays.fill(below, source.length, below.length, (byte) 0xFF);
    if (source.length > 0) {
      below[source.length - 1]--;
    }
    return Bytes.wrap(below);
  }
}
