package io.arrowraft.spark.planner.access;

import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.cluster.RowSizes;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.table.TableSchema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Looks up the regions and sizes of a scan's key ranges, each at most once. The optimizer derives
 * many variants of a scan, and they share one instance, because every lookup costs several round
 * trips. An instance lives only as long as the plan of one query. Thread-safe.
 */
public final class RegionLookups {
  private record Lookup(List<KeyRange> ranges, ReplicaRouting.Replica replica) {}

  private final ReadableCluster cluster;
  private final Map<Lookup, List<RegionSlice>> regions = new HashMap<>();
  private final Map<Lookup, Supplier<List<RegionSlice>>> started = new HashMap<>();
  private final Map<Long, Optional<RangeSize>> analyzedSizes = new HashMap<>();
  private final Map<List<KeyRange>, RangeSize> sizes = new HashMap<>();

  public RegionLookups(ReadableCluster cluster) {
    this.cluster = cluster;
  }

  public ReadableCluster cluster() {
    return cluster;
  }

  /** Starts the lookup of {@link #regions} without waiting for it. */
  public synchronized void prefetch(List<KeyRange> ranges, ReplicaRouting routing) {
    started.put(new Lookup(ranges, routing.replica()), cluster.requestRegions(ranges, routing));
  }

  /** Returns the regions that overlap the ranges, in key order. */
  public synchronized List<RegionSlice> regions(List<KeyRange> ranges, ReplicaRouting routing) {
    return regions.computeIfAbsent(
        new Lookup(ranges, routing.replica()),
        missing ->
            started.containsKey(missing)
                ? started.remove(missing).get()
                : cluster.regions(ranges, routing));
  }

  /** Returns the size of a large table that has been analyzed, which needs no count. */
  synchronized Optional<RangeSize> analyzedSize(TableSchema schema) {
    return analyzedSizes.computeIfAbsent(schema.tableId(), cluster.statistics()::analyzedSize);
  }

  /** Returns the estimated size of the rows in some ranges of a table. */
  synchronized RangeSize sizeOfRows(TableSchema schema, List<KeyRange> ranges) {
    return sizes.computeIfAbsent(
        ranges, missing -> RowSizes.of(cluster, schema, regions(ranges, ReplicaRouting.AUTO)));
  }
}
