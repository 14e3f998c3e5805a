package io.arrowraft.pd.flow;

import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionTraffic;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.pdpb.PeerStat;
import io.arrowraft.proto.pdpb.StoreStats;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntSupplier;

/** Tracks the traffic rates of regions and stores, and detects hot regions. */
public final class HotRegionStatistics implements HotView {
  private static final double HALF_LIFE_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long FORGET_NANOS = Duration.ofMinutes(10).toNanos();

  /** Minimum time between two sweeps, each of which visits all hot regions. */
  private static final long SWEEP_NANOS = Duration.ofMinutes(1).toNanos();

  /**
   * Minimum write rates (bytes, keys and queries per second) for a region to count as hot, the same
   * as in TiKV's PD.
   */
  private static final Rates WRITE_FLOOR = new Rates(1024, 32, 32);

  private static final Rates READ_FLOOR = new Rates(8192, 128, 128);

  /** Factor by which a hot region's rate must exceed the mean of all regions. */
  private static final double HOT_FACTOR = 1.5;

  private static final int HITS_MAX = 20;

  private static final class Region {
    private Rates read = Rates.NONE;
    private Rates write = Rates.NONE;
    private int readHits;
    private int writeHits;
    private long atNanos;
    private long readAtNanos;
    private long leaderStore;
    private long youngestStore;
    private long[] stores = new long[0];
  }

  private final TimeSource time;
  private final IntSupplier hitsNeeded;
  private final Map<Long, Region> regions = new HashMap<>();
  private final TreeMap<Long, Region> hotReads = new TreeMap<>();
  private final TreeMap<Long, Region> hotWrites = new TreeMap<>();
  private final FollowerReadLoads shares = new FollowerReadLoads();
  private final Map<TrafficKind, Map<Long, Rates>> loads = new EnumMap<>(TrafficKind.class);
  private Rates allReads = Rates.NONE;
  private Rates allWrites = Rates.NONE;
  private long sweptAtNanos;

  /**
   * Creates empty statistics.
   *
   * @param hitsNeeded number of consecutive hot reports after which a region is hot
   */
  public HotRegionStatistics(TimeSource time, IntSupplier hitsNeeded) {
    this.time = time;
    this.hitsNeeded = hitsNeeded;
    this.sweptAtNanos = time.nanos();
    reset();
  }

  /** Clears all statistics. */
  public void reset() {
    regions.clear();
    hotReads.clear();
    hotWrites.clear();
    shares.clear();
    for (TrafficKind aspect : TrafficKind.values()) {
      loads.put(aspect, new HashMap<>());
    }
    allReads = Rates.NONE;
    allWrites = Rates.NONE;
  }

  /** Updates the statistics from a region heartbeat. */
  public void report(RegionInfo info) {
    long now = time.nanos();
    Region region = regions.get(info.id());
    if (region == null) {
      region = new Region();
      region.atNanos = now;
      region.readAtNanos = now;
      regions.put(info.id(), region);
    }
    RegionTraffic traffic = info.traffic();
    double elapsed = elapsed(traffic.seconds(), now - region.atNanos);
    count(region, -1);
    place(info, region);
    if (elapsed > 0) {
      region.atNanos = now;
      double decayWeight = decayWeight(elapsed);
      region.write =
          region.write.towards(
              perSecond(traffic.bytesWritten(), traffic.keysWritten(), traffic.writes(), elapsed),
              decayWeight);
      boolean reads = traffic.bytesRead() + traffic.keysRead() + traffic.reads() > 0;
      if (reads || now - region.readAtNanos >= 2 * HALF_LIFE_NANOS) {
        // Stores may report reads in store heartbeats instead, so zero reads here are not
        // conclusive.
        region.readAtNanos = now;
        region.read =
            region.read.towards(
                perSecond(traffic.bytesRead(), traffic.keysRead(), traffic.reads(), elapsed),
                decayWeight);
      }
    }
    count(region, 1);
    if (elapsed > 0) {
      updateHotDegree(info.id(), region);
    }
  }

  /**
   * Records which stores hold a region's replicas, and reassigns the read load of replicas that
   * were removed.
   */
  private void place(RegionInfo info, Region region) {
    long[] before = region.stores;
    region.leaderStore = info.leaderStore();
    region.stores = info.peers().stream().mapToLong(Peer::getStoreId).toArray();
    for (long store : region.stores) {
      if (Arrays.stream(before).noneMatch(known -> known == store)) {
        region.youngestStore = store;
      }
    }
    for (FollowerReadLoads.ReplicaLoad share : shares.of(info.id())) {
      if (!isFollower(region, share.storeId())) {
        boolean left = region.leaderStore != share.storeId();
        drop(share);
        // Until stores report otherwise, assume that the newest replica takes over the removed
        // replica's reads. If the follower became the leader instead, its reads are reported as
        // leader traffic.
        if (left
            && isFollower(region, region.youngestStore)
            && shares.find(info.id(), region.youngestStore) == null) {
          FollowerReadLoads.ReplicaLoad successor =
              shares.getOrCreate(info.id(), region.youngestStore, share.atNanos());
          successor.inherit(share);
          count(successor, 1);
        }
      }
    }
  }

  /**
   * Updates read rates from a store heartbeat, which lists the store's busiest peers. Followers
   * that are not listed count as idle.
   */
  public void report(StoreStats stats) {
    long now = time.nanos();
    long store = stats.getStoreId();
    long interval = RegionTraffic.seconds(stats.getInterval());
    Set<Long> reported = new HashSet<>();
    for (PeerStat peer : stats.getPeerStatsList()) {
      reported.add(peer.getRegionId());
      Region region = regions.get(peer.getRegionId());
      if (region != null && region.leaderStore == store) {
        reportLeader(peer, region, interval, now);
      } else if (region != null && isFollower(region, store)) {
        reportFollower(peer, store, interval, now);
      }
    }
    for (FollowerReadLoads.ReplicaLoad share : shares.on(store)) {
      if (!reported.contains(share.regionId())) {
        report(share, Rates.NONE, elapsed(interval, now - share.atNanos()), now);
      }
    }
  }

  private void reportLeader(PeerStat peer, Region region, long interval, long now) {
    double elapsed = elapsed(interval, now - region.readAtNanos);
    if (elapsed > 0) {
      region.readAtNanos = now;
      count(region, -1);
      region.read = region.read.towards(readsOf(peer, elapsed), decayWeight(elapsed));
      count(region, 1);
      updateHotDegree(peer.getRegionId(), region);
    }
  }

  private void reportFollower(PeerStat peer, long store, long interval, long now) {
    if (peer.getReadBytes() + peer.getReadKeys() + RegionTraffic.reads(peer.getQueryStats()) == 0
        && shares.find(peer.getRegionId(), store) == null) {
      return;
    }
    FollowerReadLoads.ReplicaLoad share = shares.getOrCreate(peer.getRegionId(), store, now);
    double elapsed = elapsed(interval, now - share.atNanos());
    if (elapsed > 0) {
      report(share, readsOf(peer, elapsed), elapsed, now);
    }
  }

  private void report(FollowerReadLoads.ReplicaLoad share, Rates sample, double elapsed, long now) {
    count(share, -1);
    share.report(sample, decayWeight(elapsed), now);
    count(share, 1);
    Rates mean = Rates.NONE.plus(allReads, 1.0 / regions.size());
    share.setHits(hits(share.hits(), share.rates().exceeds(READ_FLOOR, mean, HOT_FACTOR)));
    if (share.isNegligible()) {
      drop(share);
    }
  }

  private void drop(FollowerReadLoads.ReplicaLoad share) {
    count(share, -1);
    shares.remove(share);
  }

  private void count(FollowerReadLoads.ReplicaLoad share, int times) {
    allReads = allReads.plus(share.rates(), times);
    add(TrafficKind.READ, share.storeId(), share.rates(), times);
  }

  private static boolean isFollower(Region region, long store) {
    return region.leaderStore != store && Arrays.stream(region.stores).anyMatch(s -> s == store);
  }

  private static Rates readsOf(PeerStat peer, double seconds) {
    return perSecond(
        peer.getReadBytes(),
        peer.getReadKeys(),
        RegionTraffic.reads(peer.getQueryStats()),
        seconds);
  }

  /** Removes the statistics of a region that no longer exists. */
  public void forget(long regionId) {
    Region region = regions.remove(regionId);
    if (region != null) {
      count(region, -1);
      shares.of(regionId).forEach(this::drop);
      hotReads.remove(regionId);
      hotWrites.remove(regionId);
    }
  }

  /** Removes hot regions and follower read rates that have not been reported for a long time. */
  public void sweep() {
    long now = time.nanos();
    if (now - sweptAtNanos < SWEEP_NANOS) {
      return;
    }
    sweptAtNanos = now;
    for (TreeMap<Long, Region> hot : List.of(hotReads, hotWrites)) {
      List<Long> stale = new ArrayList<>();
      hot.forEach(
          (id, region) -> {
            if (now - region.atNanos > FORGET_NANOS) {
              stale.add(id);
            }
          });
      stale.forEach(this::forget);
    }
    shares.all().stream().filter(share -> now - share.atNanos() > FORGET_NANOS).forEach(this::drop);
  }

  @Override
  public boolean isHot(long regionId) {
    Region region = hotWrites.get(regionId);
    if (region != null && region.writeHits >= hitsNeeded.getAsInt()) {
      return true;
    }
    region = hotReads.get(regionId);
    return (region != null && region.readHits >= hitsNeeded.getAsInt())
        || shares.of(regionId).stream().anyMatch(share -> share.hits() >= hitsNeeded.getAsInt());
  }

  @Override
  public List<HotRegion> hot(boolean writes) {
    List<HotRegion> found = new ArrayList<>();
    (writes ? hotWrites : hotReads)
        .forEach(
            (id, region) -> {
              int hits = writes ? region.writeHits : region.readHits;
              if (hits >= hitsNeeded.getAsInt()) {
                Rates rates = writes ? region.write : region.read;
                found.add(new HotRegion(id, region.leaderStore, rates, hits));
              }
            });
    if (!writes) {
      for (FollowerReadLoads.ReplicaLoad share : shares.all()) {
        if (share.hits() >= hitsNeeded.getAsInt()) {
          found.add(new HotRegion(share.regionId(), share.storeId(), share.rates(), share.hits()));
        }
      }
    }
    return found;
  }

  @Override
  public Optional<HotRegion> hot(boolean writes, long regionId, long storeId) {
    Region region = regions.get(regionId);
    if (region == null) {
      return Optional.empty();
    }
    FollowerReadLoads.ReplicaLoad share = writes ? null : shares.find(regionId, storeId);
    HotRegion found =
        share != null
            ? new HotRegion(regionId, storeId, share.rates(), share.hits())
            : new HotRegion(
                regionId,
                region.leaderStore,
                writes ? region.write : region.read,
                writes ? region.writeHits : region.readHits);
    return found.hits() >= Math.max(1, hitsNeeded.getAsInt())
        ? Optional.of(found)
        : Optional.empty();
  }

  @Override
  public Rates rates(long regionId, boolean writes) {
    Region region = regions.get(regionId);
    return region == null ? Rates.NONE : writes ? region.write : region.read;
  }

  @Override
  public Rates reads(long regionId, long storeId) {
    Region region = regions.get(regionId);
    if (region != null && region.leaderStore == storeId) {
      return region.read;
    }
    FollowerReadLoads.ReplicaLoad share = shares.find(regionId, storeId);
    return share == null ? Rates.NONE : share.rates();
  }

  @Override
  public Rates load(TrafficKind aspect, long storeId) {
    return loads.get(aspect).getOrDefault(storeId, Rates.NONE);
  }

  private void count(Region region, int times) {
    allReads = allReads.plus(region.read, times);
    allWrites = allWrites.plus(region.write, times);
    if (region.leaderStore != 0) {
      add(TrafficKind.READ, region.leaderStore, region.read, times);
      add(TrafficKind.WRITE_LEADER, region.leaderStore, region.write, times);
    }
    for (long store : region.stores) {
      add(TrafficKind.WRITE, store, region.write, times);
    }
  }

  private void add(TrafficKind aspect, long store, Rates rates, int times) {
    if (!rates.equals(Rates.NONE)) {
      Map<Long, Rates> stores = loads.get(aspect);
      stores.put(store, stores.getOrDefault(store, Rates.NONE).plus(rates, times));
    }
  }

  private void updateHotDegree(long id, Region region) {
    double count = regions.size();
    Rates meanWrite = Rates.NONE.plus(allWrites, 1 / count);
    Rates meanRead = Rates.NONE.plus(allReads, 1 / count);
    region.writeHits =
        hits(region.writeHits, region.write.exceeds(WRITE_FLOOR, meanWrite, HOT_FACTOR));
    region.readHits = hits(region.readHits, region.read.exceeds(READ_FLOOR, meanRead, HOT_FACTOR));
    keep(hotWrites, id, region, region.writeHits);
    keep(hotReads, id, region, region.readHits);
  }

  private static void keep(TreeMap<Long, Region> hot, long id, Region region, int hits) {
    if (hits > 0) {
      hot.put(id, region);
    } else {
      hot.remove(id);
    }
  }

  private static int hits(int before, boolean more) {
    return more ? Math.min(HITS_MAX, before + 1) : Math.max(0, before - 1);
  }

  /**
   * Returns the number of seconds that a heartbeat covers. This is the interval stated in the
   * heartbeat. If none is stated, it is the time since the previous heartbeat, which may be 0.
   */
  private static double elapsed(long reportedSeconds, long nanosSince) {
    return reportedSeconds > 0 ? reportedSeconds : nanosSince / 1e9;
  }

  private static double decayWeight(double seconds) {
    return 1 - Math.pow(0.5, seconds * 1e9 / HALF_LIFE_NANOS);
  }

  private static Rates perSecond(long bytes, long keys, long queries, double seconds) {
    return new Rates(bytes / seconds, keys / seconds, queries / seconds);
  }
}
