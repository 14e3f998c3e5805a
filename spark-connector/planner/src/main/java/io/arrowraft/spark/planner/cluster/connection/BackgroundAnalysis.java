package io.arrowraft.spark.planner.cluster.connection;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.coprocessor.read.TableReaders;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.spark.planner.statistics.analyze.StatisticsCollector;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects statistics automatically, one table and one region at a time, on a thread that stops
 * with the client. Processes do not coordinate: each checks the stored statistics just before it
 * starts, and concurrent results are merged. Thread-safe.
 */
final class BackgroundAnalysis {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundAnalysis.class);
  private static final int QUEUED_MAX = 64;

  /** A few gigabytes, with the default region size. */
  private static final int REGIONS_READ_MAX = 32;

  private record Request(
      TableSchema table, List<Long> columnIds, long rows, TikvReadOptions options) {
    Request and(Request later) {
      return new Request(
          later.table,
          Stream.concat(columnIds.stream(), later.columnIds.stream()).distinct().toList(),
          later.rows,
          later.options.withColumnar(options.columnar() && later.options.columnar()));
    }
  }

  private final AsyncClient client;
  private final TableReaders readers;
  private final CachingClusterStatistics statistics;
  private final Executor thread;

  /** By table id. Guarded by this object. */
  private final Map<Long, Request> queued = new TreeMap<>();

  /** The ids of tables whose last collection failed or was useless, and would be repeated. */
  private final ExpiringCache<Long, Boolean> paused;

  BackgroundAnalysis(
      AsyncClient client,
      TableReaders readers,
      CachingClusterStatistics statistics,
      TimeSource time) {
    this.client = client;
    this.readers = readers;
    this.statistics = statistics;
    this.thread = client.calls().environment().loops().newPool("statistics", 1, QUEUED_MAX);
    this.paused = new ExpiringCache<>(time, Duration.ofMinutes(10), 4 * QUEUED_MAX);
  }

  /** See {@link ClusterStatistics#analyzeLater}. */
  synchronized void request(
      TableSchema table, List<Column> columns, long rows, TikvReadOptions options) {
    long id = table.tableId();
    if (!options.autoStatistics()
        || columns.isEmpty()
        || table.tableName().isTemporary()
        || paused.get(id).isPresent()) {
      return;
    }
    try {
      if (!queued.containsKey(id)) {
        thread.execute(() -> run(take(id)));
      }
      queued.merge(
          id,
          new Request(table, columns.stream().map(Column::id).toList(), rows, options),
          Request::and);
    } catch (RejectedExecutionException full) {
      LOG.debug("Left the collection of statistics to a later query: table={}", table.tableName());
    }
  }

  private synchronized Request take(long tableId) {
    return Objects.requireNonNull(queued.remove(tableId));
  }

  private void run(Request request) {
    long id = request.table().tableId();
    try {
      // The table may have been altered, dropped or replaced in the meantime.
      Optional<TableSchema> current =
          client.await(
              client
                  .snapshot()
                  .thenCompose(now -> SchemaRecords.find(now, request.table().tableName())));
      if (current.isEmpty()
          || current.get().tableId() != id
          || !analyze(current.get(), request).isLarge()) {
        paused.put(id, true);
      }
    } catch (RuntimeException failure) {
      paused.put(id, true);
      LOG.info(
          "Failed to collect statistics in the background: table={}, reason={}",
          request.table().tableName(),
          failure.toString());
    }
  }

  private TableStatistics analyze(TableSchema table, Request request) {
    // Every step uses this client. A lookup in SharedClients would reconnect after a shutdown.
    TableStatistics known = statistics.reload(table.tableId());
    List<Column> stale =
        known.staleAmong(
            table.columns().stream()
                .filter(each -> request.columnIds().contains(each.id()))
                .toList(),
            request.rows(),
            client.await(client.timestamp()).value());
    if (stale.isEmpty()) {
      return known;
    }
    TableStatistics found =
        new StatisticsCollector(client, readers, request.options(), 1, REGIONS_READ_MAX)
            .collect(table, stale, statistics.currentlyReported(table.tableId()));
    try {
      statistics.save(table, found);
    } catch (ArrowraftException failure) {
      if (failure.code() != ErrorCode.PERMISSION_DENIED) {
        throw failure;
      }
      statistics.keepUnsaved(table.tableId(), found.mergedWith(known, table));
    }
    return found;
  }
}
