package io.arrowraft.spark.planner.cluster.connection;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.coprocessor.RegionRanges;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.client.RangeStatistics;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Estimates the region sizes of a scan from the placement driver's statistics. Regions that the
 * ranges cover completely are assumed to be equal in size. Partially covered regions can have any
 * size and are queried individually, in parallel. Thread-safe.
 */
public final class RangeSizes {
  /**
   * Maximum number of partially covered regions whose sizes are queried individually. A range has
   * only two boundary regions, but a key list may touch many regions and read little from each.
   */
  private static final int REGIONS_QUERIED_MAX = 4;

  private static final RangeStatistics NOTHING = new RangeStatistics(0, 0, 0, List.of());

  private record Lookup(List<KeyRange> ranges, ReplicaRouting.Replica replica) {}

  private final AsyncClient client;
  private final ExpiringCache<Lookup, CompletableFuture<List<RegionSlice>>> recent;
  private final ExpiringCache<Long, CompletableFuture<List<RegionSlice>>> ofTables;

  RangeSizes(AsyncClient client, TimeSource time) {
    this.client = client;
    this.recent = new ExpiringCache<>(time, Duration.ofSeconds(10), 256);
    this.ofTables = new ExpiringCache<>(time, Duration.ofSeconds(10), 256);
  }

  /**
   * Returns the cached regions of ranges of one table, each with the table's average size. Only the
   * first call for a table waits for the placement driver.
   */
  public CompletableFuture<List<RegionSlice>> cached(List<KeyRange> ranges) {
    if (ranges.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    long table = TableKeys.tableIdOf(ranges.get(0).start().toByteArray()).orElseThrow();
    KeyRange keys = KeyRange.of(TableKeys.tablePrefix(table), TableKeys.tablePrefix(table + 1));
    return ExpiringCache.loadInBackground(
            ofTables, table, () -> current(List.of(keys), ReplicaRouting.STALE))
        .thenCompose(
            all -> {
              long bytes = all.stream().mapToLong(RegionSlice::estimatedBytes).sum() / all.size();
              long rows = all.stream().mapToLong(RegionSlice::estimatedKeys).sum() / all.size();
              return client
                  .coprocessor()
                  .regionsOf(ranges, ReplicaRouting.STALE)
                  .thenApply(
                      targets -> targets.stream().map(each -> share(each, bytes, rows)).toList());
            });
  }

  /** Like {@link #current}, but the boundaries and sizes may be ten seconds old. */
  public CompletableFuture<List<RegionSlice>> recent(
      List<KeyRange> ranges, ReplicaRouting routing) {
    return ExpiringCache.load(
        recent, new Lookup(ranges, routing.replica()), () -> current(ranges, routing));
  }

  /** Returns the regions that overlap the ranges, in key order, each with its total size. */
  public CompletableFuture<List<RegionSlice>> current(
      List<KeyRange> ranges, ReplicaRouting routing) {
    return client.coprocessor().currentRegionsOf(ranges, routing).thenCompose(this::withSizes);
  }

  private CompletableFuture<List<RegionSlice>> withSizes(List<RegionRanges> targets) {
    List<RegionRanges> whole = targets.stream().filter(RangeSizes::isWhole).toList();
    if (targets.size() - whole.size() > REGIONS_QUERIED_MAX) {
      return statistics(targets)
          .thenApply(all -> targets.stream().map(target -> average(target, all)).toList());
    }
    CompletableFuture<RangeStatistics> ofWhole =
        whole.isEmpty() ? CompletableFuture.completedFuture(NOTHING) : statistics(whole);
    List<CompletableFuture<RegionSlice>> shares =
        targets.stream()
            .map(
                target ->
                    (isWhole(target) ? ofWhole : statistics(List.of(target)))
                        .thenApply(known -> average(target, known)))
            .toList();
    return CompletableFuture.allOf(shares.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> shares.stream().map(CompletableFuture::join).toList());
  }

  private static boolean isWhole(RegionRanges target) {
    return target
        .ranges()
        .equals(
            List.of(
                KeyRange.of(
                    KeySpace.TRANSACTIONAL.keyAt(target.region().startKey()).unsafeArray(),
                    KeySpace.TRANSACTIONAL.keyAt(target.region().endKey()).unsafeArray())));
  }

  /** Fetches the combined statistics of all regions from the first to the last in the list. */
  private CompletableFuture<RangeStatistics> statistics(List<RegionRanges> regions) {
    return client
        .placement()
        .rangeStatistics(
            regions.get(0).region().startKey(), regions.get(regions.size() - 1).region().endKey());
  }

  private static RegionSlice share(RegionRanges target, long bytes, long keys) {
    return new RegionSlice(target.regionId(), target.ranges(), target.storeAddress(), bytes, keys);
  }

  private static RegionSlice average(RegionRanges target, RangeStatistics all) {
    long regions = Math.max(1, all.regions());
    return share(target, all.approximateBytes() / regions, all.approximateKeys() / regions);
  }
}
