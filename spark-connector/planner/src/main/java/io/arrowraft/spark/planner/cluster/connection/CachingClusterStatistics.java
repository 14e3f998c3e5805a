package io.arrowraft.spark.planner.cluster.connection;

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
import io.arrowraft.kv.coprocessor.QueryTag;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.spark.planner.statistics.StatisticsCodec;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.spark.planner.statistics.analyze.StatisticsCollector;
import io.arrowraft.table.Column;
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
 * <p>A region at the boundary of a range also contains other keys, so the stores count the rows of
 * a range that may be small. Counting stops at a limit, beyond which the sizes of whole regions are
 * used. A count is reused only while the regions report about the same size, and a region reports
 * rapid growth within a second, so a table that has just been loaded does not appear small.
 */
final class CachingClusterStatistics implements ClusterStatistics {
  private static final Logger LOG = LoggerFactory.getLogger(CachingClusterStatistics.class);

  /** A table of this size is too large to broadcast. */
  private static final long BYTES_COUNTED_MAX = 16L << 20;

  /** A count of fewer rows is cheap to repeat, so it is reused only for a short time. */
  private static final long FEW_ROWS = 2_000;

  /**
   * A cached row count is discarded when the regions' reported size changes by more than this
   * fraction of the cached count.
   */
  private static final double DRIFT_MAX = 0.2;

  private static final QueryTag ESTIMATE = new QueryTag(0, "planner:row estimate");
  private static final int ANALYZE_STREAMS = 8;
  private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration STALENESS_MAX = Duration.ofMinutes(1);
  private static final int CACHED_MAX = 256;

  private record Count(RangeSize size, RangeSize reported) {
    boolean isValidFor(RangeSize now) {
      return Math.abs(now.rows() - reported.rows()) <= size.rows() * DRIFT_MAX
          && now.bytes() - reported.bytes() <= size.bytes() * DRIFT_MAX;
    }
  }

  private final AsyncClient client;
  private final TableReaders readers;
  private final BackgroundAnalysis background;
  private final ExpiringCache<List<KeyRange>, Count> smallCounts;
  private final ExpiringCache<List<KeyRange>, Count> counts;
  private final ExpiringCache<Long, CompletableFuture<TableStatistics>> tables;
  private final ExpiringCache<Long, CompletableFuture<RangeSize>> reportedSizes;

  /** Statistics that this process has collected, but that its user may not write. */
  private final ExpiringCache<Long, TableStatistics> unsaved;

  private final boolean isStale;
  private final CachingClusterStatistics stale;

  CachingClusterStatistics(AsyncClient client, TableReaders readers, TimeSource time) {
    this.client = client;
    this.readers = readers;
    this.smallCounts = new ExpiringCache<>(time, Duration.ofSeconds(10), CACHED_MAX);
    this.counts = new ExpiringCache<>(time, Duration.ofMinutes(5), CACHED_MAX);
    this.tables = new ExpiringCache<>(time, Duration.ofMinutes(1), CACHED_MAX);
    this.reportedSizes = new ExpiringCache<>(time, Duration.ofSeconds(1), CACHED_MAX);
    this.unsaved = new ExpiringCache<>(time, Duration.ofDays(1), CACHED_MAX);
    this.background = new BackgroundAnalysis(client, readers, this, time);
    this.isStale = false;
    this.stale = new CachingClusterStatistics(this, time);
  }

  /** Creates the statistics for stale reads, which have their own counts and sizes. */
  private CachingClusterStatistics(CachingClusterStatistics current, TimeSource time) {
    this.client = current.client;
    this.readers = current.readers;
    this.smallCounts = new ExpiringCache<>(time, Duration.ofSeconds(10), CACHED_MAX);
    this.counts = new ExpiringCache<>(time, Duration.ofMinutes(5), CACHED_MAX);
    this.reportedSizes = new ExpiringCache<>(time, Duration.ofSeconds(1), CACHED_MAX);
    this.tables = current.tables;
    this.unsaved = current.unsaved;
    this.background = current.background;
    this.isStale = true;
    this.stale = this;
  }

  @Override
  public ClusterStatistics stale() {
    return stale;
  }

  private CompletableFuture<SnapshotReader> snapshot() {
    return isStale ? client.transactions().staleSnapshot(STALENESS_MAX, "") : client.snapshot();
  }

  @Override
  public RangeSize size(List<RegionSlice> regions) {
    RangeSize reported = RangeSize.reported(regions);
    long rowsMax =
        Math.max(
            1,
            Math.min(TableStatistics.LARGE_ROWS, BYTES_COUNTED_MAX / reported.withRows(1).bytes()));
    if (regions.isEmpty()
        || (regions.size() > 2
            && RangeSize.reported(regions.subList(1, regions.size() - 1)).rows() >= rowsMax)) {
      return reported;
    }
    List<KeyRange> ranges = regions.stream().flatMap(region -> region.ranges().stream()).toList();
    RangeSize size =
        smallCounts
            .get(ranges)
            .or(() -> counts.get(ranges))
            .filter(count -> count.isValidFor(reported))
            .map(Count::size)
            .orElseGet(() -> recount(ranges, rowsMax, reported));
    return size.counted()
        ? size
        : new RangeSize(
            Math.max(size.rows(), reported.rows()),
            Math.max(size.bytes(), reported.bytes()),
            false);
  }

  private RangeSize recount(List<KeyRange> ranges, long rowsMax, RangeSize reported) {
    RangeSize size = count(ranges, rowsMax);
    smallCounts.removeIf(ranges::equals);
    counts.removeIf(ranges::equals);
    // An empty table is usually about to be loaded.
    if (size.rows() > 0) {
      (size.rows() < FEW_ROWS ? smallCounts : counts).put(ranges, new Count(size, reported));
    }
    return size;
  }

  @Override
  public void discardCounts(long tableId) {
    smallCounts.removeIf(ranges -> tableOf(ranges) == tableId);
    counts.removeIf(ranges -> tableOf(ranges) == tableId);
  }

  private static long tableOf(List<KeyRange> ranges) {
    return TableKeys.tableIdOf(ranges.get(0).start().toByteArray()).orElseThrow();
  }

  @Override
  public RangeSize count(List<KeyRange> ranges, long limit) {
    long table = tableOf(ranges);
    Plan keys = Plan.of(new TableScan(table, List.of(), false)).then(new PlanStep.Limit(limit));
    // Scan rows, because column chunks do not provide the row sizes.
    PlanRequest plan = PlanRequest.of(keys).withRowsOnly(true);
    ReadLimits limits = ReadLimits.defaults().withTimeout(COUNT_TIMEOUT);
    try (TableReader reader =
        readers.open(
            new ReadRequest(plan, ranges, client.await(snapshot()).timestamp(), limits)
                .withQuery(ESTIMATE)
                .withRouting(isStale ? ReplicaRouting.STALE : ReplicaRouting.AUTO))) {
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
    return await(recent(tableId));
  }

  private CompletableFuture<TableStatistics> recent(long tableId) {
    return ExpiringCache.load(tables, tableId, () -> load(tableId));
  }

  @Override
  public TableStatistics reload(long tableId) {
    CompletableFuture<TableStatistics> loaded = load(tableId);
    tables.put(tableId, loaded);
    return await(loaded);
  }

  private CompletableFuture<TableStatistics> load(long tableId) {
    return snapshot()
        .thenCompose(now -> read(now, tableId))
        .thenApply(
            stored ->
                unsaved
                    .get(tableId)
                    .filter(own -> own.timestamp() > stored.timestamp())
                    .orElse(stored));
  }

  @Override
  public void prefetch(long tableId) {
    recent(tableId)
        .thenAccept(
            known -> {
              if (known.isLarge()) {
                recentlyReported(tableId);
              }
            });
  }

  @Override
  public Optional<RangeSize> analyzedSize(long tableId) {
    return Optional.of(cached(tableId))
        .filter(TableStatistics::isLarge)
        .map(known -> known.scaledTo(await(recentlyReported(tableId))))
        .filter(size -> size.rows() >= TableStatistics.LARGE_ROWS);
  }

  private CompletableFuture<RangeSize> recentlyReported(long tableId) {
    return isStale
        ? ExpiringCache.loadInBackground(reportedSizes, tableId, () -> reported(tableId))
        : ExpiringCache.load(reportedSizes, tableId, () -> reported(tableId));
  }

  RangeSize currentlyReported(long tableId) {
    return await(reported(tableId));
  }

  private CompletableFuture<RangeSize> reported(long tableId) {
    KeyRange rows = TableKeys.tableRange(tableId);
    return client
        .placement()
        .rangeStatistics(
            KeySpace.TRANSACTIONAL.regionKey(rows.start()),
            KeySpace.TRANSACTIONAL.regionKey(rows.end()))
        .thenApply(all -> new RangeSize(all.approximateKeys(), all.approximateBytes(), false));
  }

  private <T> T await(CompletableFuture<T> request) {
    return ClusterFailures.translated(() -> client.await(request));
  }

  @Override
  public void analyze(TableSchema table, List<Column> columns, TikvReadOptions options) {
    StatisticsCollector collector =
        new StatisticsCollector(client, readers, options, ANALYZE_STREAMS, Integer.MAX_VALUE);
    ClusterFailures.translated(
        () -> save(table, collector.collect(table, columns, currentlyReported(table.tableId()))));
  }

  @Override
  public void analyzeLater(
      TableSchema table, List<Column> columns, long rows, TikvReadOptions options) {
    background.request(table, columns, rows, options);
  }

  /** Stores new statistics, and returns them merged with those of the table's other columns. */
  TableStatistics save(TableSchema table, TableStatistics found) {
    TableStatistics all =
        client.await(client.retrying(transaction -> write(transaction, table, found)));
    tables.put(table.tableId(), CompletableFuture.completedFuture(all));
    return all;
  }

  void keepUnsaved(long tableId, TableStatistics all) {
    unsaved.put(tableId, all);
    tables.put(tableId, CompletableFuture.completedFuture(all));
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
          "Cannot decode table statistics, so queries are planned without them until they are"
              + " collected again: table={}",
          tableId,
          unreadable);
      return TableStatistics.NONE;
    }
  }
}
