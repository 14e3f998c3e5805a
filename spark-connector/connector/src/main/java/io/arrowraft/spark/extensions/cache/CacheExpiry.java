package io.arrowraft.spark.extensions.cache;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.pipeline.PipelineScan;
import io.arrowraft.spark.planner.scan.TimestampedScan;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.SparkEnv;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.adaptive.AdaptiveSparkPlanExec;
import org.apache.spark.sql.execution.columnar.CachedRDDBuilder;
import org.apache.spark.sql.execution.columnar.InMemoryRelation;
import org.apache.spark.sql.execution.columnar.InMemoryTableScanExec;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.apache.spark.storage.BlockId;
import org.apache.spark.storage.RDDBlockId;

/** Detects caches with missing partitions whose read timestamp has been garbage collected. */
final class CacheExpiry {
  private CacheExpiry() {}

  /**
   * Returns whether the cache has expired. A fully materialized cache never expires and needs no
   * request to the cluster.
   */
  static boolean hasExpired(InMemoryRelation cache) {
    return timestampsNeeded(cache)
        .distinct()
        .anyMatch(timestamp -> !timestamp.cluster().isRetained(timestamp.value()));
  }

  /**
   * Returns the timestamps at which missing partitions would be read, excluding user-specified
   * timestamps.
   */
  private static Stream<QueryTimestamp> timestampsNeeded(InMemoryRelation cache) {
    return isFullyMaterialized(cache.cacheBuilder())
        ? Stream.empty()
        : timestampsOf(cache.cachedPlan());
  }

  private static Stream<QueryTimestamp> timestampsOf(SparkPlan plan) {
    if (plan instanceof AdaptiveSparkPlanExec adaptive) {
      return timestampsOf(adaptive.inputPlan());
    }
    Stream<QueryTimestamp> own = Stream.empty();
    if (plan instanceof BatchScanExec read && read.scan() instanceof TimestampedScan scan) {
      own = Stream.of(scan.timestamp());
    } else if (plan instanceof BatchScanExec read && read.scan() instanceof PipelineScan join) {
      own = join.pipeline().scans().stream().map(TimestampedScan::timestamp);
    } else if (plan instanceof InMemoryTableScanExec read) {
      own = timestampsNeeded(read.relation());
    }
    return Stream.concat(
        own.filter(timestamp -> !timestamp.isUserSpecified()),
        Stream.concat(Trees.list(plan.children()).stream(), Trees.list(plan.subqueries()).stream())
            .flatMap(CacheExpiry::timestampsOf));
  }

  /**
   * Returns whether all partitions are present. Spark reports a cache as loaded even after
   * partitions were evicted or lost with an executor.
   */
  private static boolean isFullyMaterialized(CachedRDDBuilder cache) {
    if (!cache.isCachedColumnBuffersLoaded()) {
      return false;
    }
    RDD<?> parts = cache.cachedColumnBuffers();
    BlockId[] blocks =
        IntStream.range(0, parts.getNumPartitions())
            .mapToObj(part -> new RDDBlockId(parts.id(), part))
            .toArray(BlockId[]::new);
    return SparkEnv.get()
        .blockManager()
        .master()
        .getLocations(blocks)
        .forall(holders -> holders.nonEmpty());
  }
}
