package io.arrowraft.spark.cluster.connection;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.coprocessor.read.ReadBatch;
import io.arrowraft.coprocessor.read.ReadFailedException;
import io.arrowraft.coprocessor.read.ReadLimits;
import io.arrowraft.coprocessor.read.ReadRequest;
import io.arrowraft.coprocessor.read.ReadStatistics;
import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.coprocessor.read.TableReaders;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.spark.error.ClusterFailures;
import io.arrowraft.spark.statistics.RangeSize;
import io.arrowraft.spark.statistics.StatisticsCodec;
import io.arrowraft.spark.statistics.TableStatistics;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.row.TableKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link ClusterStatistics} for a connected cluster, with a per-JVM cache.
 *
 * <p>A region at the boundary of a range also contains other keys, so its store counts the keys
 * within the range, unless the scan is large anyway. Counting stops at a limit, beyond which the
 * size of the whole region is used. Counts that took several milliseconds are cached until the
 * region reports a different size.
 */
final class CachingClusterStatistics implements ClusterStatistics {
  private static final Logger LOG = LoggerFactory.getLogger(CachingClusterStatistics.class);

  /** If a scan has more regions than this, only the first and the last are counted. */
  private static final int REGIONS_COUNTED_MAX = 4;

  private static final long ROWS_COUNTED_MAX = 100_000;
  private static final long BYTES_COUNTED_MAX = 16L << 20;
  private static final long ROWS_CACHED_MIN = 2_000;

  /**
   * A cached row count is discarded when the region's reported key count changes by more than this
   * fraction of the cached count.
   */
  private static final double DRIFT_MAX = 0.2;

  /**
   * If the inner regions reach this size, the scan is too large to broadcast, so the boundary
   * regions are not counted.
   */
  private static final long LARGE_BYTES = 256L << 20;

  private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(5);
  private static final int CACHED_MAX = 256;

  private record Count(RangeSize size, long reportedKeys) {
    boolean isValidFor(RegionSlice region) {
      return Math.abs(region.estimatedKeys() - reportedKeys) <= size.rows() * DRIFT_MAX;
    }
  }

  private final AsyncClient client;
  private final TableReaders readers;
  private final ExpiringCache<List<KeyRange>, Count> counts;
  private final ExpiringCache<Long, TableStatistics> tables;

  CachingClusterStatistics(AsyncClient client, TableReaders readers, TimeSource time) {
    this.client = client;
    this.readers = readers;
    this.counts = new ExpiringCache<>(time, Duration.ofMinutes(5), CACHED_MAX);
    this.tables = new ExpiringCache<>(time, Duration.ofMinutes(1), CACHED_MAX);
  }

  @Override
  public RangeSize size(List<RegionSlice> regions) {
    if (regions.size() <= REGIONS_COUNTED_MAX) {
      return regions.stream().map(this::sizeOf).reduce(RangeSize.NOTHING, RangeSize::plus);
    }
    int last = regions.size() - 1;
    RangeSize inner = RangeSize.reported(regions.subList(1, last));
    return inner.bytes() < LARGE_BYTES
        ? inner.plus(sizeOf(regions.get(0))).plus(sizeOf(regions.get(last)))
        : RangeSize.reported(regions);
  }

  private RangeSize sizeOf(RegionSlice region) {
    RangeSize size =
        counts
            .get(region.ranges())
            .filter(count -> count.isValidFor(region))
            .map(Count::size)
            .orElseGet(() -> recount(region));
    RangeSize reported = RangeSize.reported(List.of(region));
    return size.counted()
        ? size
        : new RangeSize(
            Math.max(size.rows(), reported.rows()),
            Math.max(size.bytes(), reported.bytes()),
            false);
  }

  private RangeSize recount(RegionSlice region) {
    long rowBytes = Math.max(1, region.estimatedBytes() / Math.max(1, region.estimatedKeys()));
    RangeSize size =
        count(
            region.ranges(), Math.max(1, Math.min(ROWS_COUNTED_MAX, BYTES_COUNTED_MAX / rowBytes)));
    if (size.rows() >= ROWS_CACHED_MIN) {
      counts.put(region.ranges(), new Count(size, region.estimatedKeys()));
    }
    return size;
  }

  @Override
  public RangeSize count(List<KeyRange> ranges, long limit) {
    long table = TableKeys.tableIdOf(ranges.get(0).start().toByteArray()).orElseThrow();
    Plan keys = Plan.of(new TableScan(table, List.of(), false)).then(new PlanStep.Limit(limit));
    // Scan rows, because column chunks do not provide the row sizes.
    PlanRequest plan = PlanRequest.of(keys).withRowsOnly(true);
    ReadLimits limits = ReadLimits.defaults().withTimeout(COUNT_TIMEOUT);
    try (TableReader reader =
        readers.open(new ReadRequest(plan, ranges, client.await(client.timestamp()), limits))) {
      long rows = 0;
      for (Optional<ReadBatch> batch = reader.next();
          batch.isPresent();
          batch = rows < limit ? reader.next() : Optional.empty()) {
        rows += batch.get().rowCount();
      }
      ReadStatistics read = reader.statistics();
      long rowBytes =
          read.bytesScanned() / Math.max(1, read.rowsScanned()) + RangeSize.ROW_OVERHEAD_BYTES;
      return new RangeSize(rows, Math.max(1, rows * rowBytes), rows < limit);
    } catch (ArrowraftException | ReadFailedException failure) {
      LOG.info(
          "Failed to count rows, using the sizes of whole regions instead: table={}",
          table,
          failure);
      return new RangeSize(0, 0, false);
    }
  }

  @Override
  public TableStatistics cached(long tableId) {
    return tables.get(tableId).orElseGet(() -> reload(tableId));
  }

  @Override
  public TableStatistics reload(long tableId) {
    TableStatistics kept =
        ClusterFailures.translated(
            () -> client.await(client.snapshot().thenCompose(now -> read(now, tableId))));
    tables.put(tableId, kept);
    return kept;
  }

  @Override
  public void save(TableSchema table, TableStatistics found) {
    tables.put(
        table.tableId(),
        ClusterFailures.translated(
            () -> client.await(client.retrying(transaction -> write(transaction, table, found)))));
  }

  private static CompletableFuture<TableStatistics> write(
      OptimisticTransaction transaction, TableSchema table, TableStatistics found) {
    return read(transaction, table.tableId())
        .thenApply(
            before -> {
              TableStatistics all = found.mergedWith(before, table);
              transaction.put(MetaKeys.statistics(table.tableId()), StatisticsCodec.encode(all));
              return all;
            });
  }

  private static CompletableFuture<TableStatistics> read(TransactionalReader reader, long tableId) {
    return reader
        .get(MetaKeys.statistics(tableId))
        .thenApply(
            stored -> stored.map(bytes -> decode(tableId, bytes)).orElse(TableStatistics.NONE));
  }

  private static TableStatistics decode(long tableId, Bytes stored) {
    try {
      return StatisticsCodec.decode(stored);
    } catch (IOException | SchemaException unreadable) {
      LOG.warn(
          "Cannot decode table statistics, so queries are planned without them until the next"
              + " ANALYZE: table={}",
          tableId,
          unreadable);
      return TableStatistics.NONE;
    }
  }
}
