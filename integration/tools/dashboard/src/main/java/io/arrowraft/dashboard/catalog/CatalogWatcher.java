package io.arrowraft.dashboard.catalog;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.pd.history.History;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.placement.PrimaryZones;
import io.arrowraft.pd.state.NotLeaderException;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.PropertyNames;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the catalog periodically while this member is the leader. */
public final class CatalogWatcher {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogWatcher.class);
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  /** Lengthens the interval for a large catalog, which is read as a whole. */
  private static final Duration INTERVAL_PER_TABLE = Duration.ofMillis(2);

  /** How far back a new leader looks for changes that its predecessor has not recorded. */
  private static final Duration LOOK_BACK = Duration.ofMinutes(2);

  /** Limits the replicated state, since any user who may create tables can set the property. */
  private static final int ZONED_TABLES_MAX = 4096;

  private final DashboardSources sources;

  /** The catalog of the last round; null if this member was not the leader. */
  private List<TableSchema> known;

  public CatalogWatcher(DashboardSources sources) {
    this.sources = sources;
  }

  /** Runs until the event loop is closed. */
  public void start() {
    Duration delay =
        INTERVAL.plus(INTERVAL_PER_TABLE.multipliedBy(known == null ? 0 : known.size()));
    sources
        .loop()
        .schedule(
            delay,
            () ->
                round()
                    .whenComplete(
                        (done, failure) -> {
                          if (failure != null
                              && Async.cause(failure) instanceof NotLeaderException) {
                            known = null;
                          } else if (failure != null) {
                            LOG.atInfo()
                                .addKeyValue("reason", Async.cause(failure))
                                .log("Failed to read the catalog, will retry");
                          }
                          start();
                        }));
  }

  private CompletableFuture<Void> round() {
    return sources
        .stores()
        .thenCompose(
            stores ->
                stores.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : sources
                        .query(AsyncClient::snapshot)
                        .thenCompose(snapshot -> update(snapshot.timestamp(), stores)));
  }

  private CompletableFuture<Void> update(Timestamp now, List<ClusterStatus.StoreEntry> stores) {
    return tablesAt(now)
        .thenCompose(
            tables ->
                sources
                    .records(records -> records.setPrimaryZones(primaryZones(tables, stores)))
                    .thenCompose(
                        set ->
                            known == null
                                ? lastRecorded(now, tables)
                                : CompletableFuture.completedFuture(known))
                    .thenCompose(
                        before -> {
                          List<History.Entry> events =
                              CatalogDiff.describe(before, tables).stream()
                                  .map(
                                      text ->
                                          new History.Entry(
                                              History.Kind.DDL, now.physicalMillis(), text))
                                  .toList();
                          known = tables;
                          return sources.records(records -> records.addHistory(events));
                        }));
  }

  /**
   * Reads the catalog as of the last event, or returns {@code current} if it has been collected.
   */
  private CompletableFuture<List<TableSchema>> lastRecorded(
      Timestamp now, List<TableSchema> current) {
    return sources
        .records(records -> records.history(History.Kind.DDL))
        .thenApply(
            events ->
                events.stream()
                    .map(event -> event.millis() + 1)
                    .reduce(now.physicalMillis() - LOOK_BACK.toMillis(), Math::max))
        .thenCompose(millis -> tablesAt(Timestamp.of(Math.min(millis, now.physicalMillis()), 0)))
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof ArrowraftException rejected
                        && rejected.code() == ErrorCode.TIMESTAMP_TOO_OLD
                    ? CompletableFuture.completedFuture(current)
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<List<TableSchema>> tablesAt(Timestamp timestamp) {
    return sources.query(
        client ->
            CatalogNames.schemas(
                client.snapshotAt(timestamp), table -> !table.tableName().isTemporary()));
  }

  /** Returns a table's own primary zone, or an empty string. */
  public static String primaryZone(TableSchema table) {
    return table.properties().getOrDefault(PropertyNames.PRIMARY_ZONE, "");
  }

  /** The prefix of a table covers its rows and its indexes. */
  private static List<PrimaryZones.Range> primaryZones(
      List<TableSchema> tables, List<ClusterStatus.StoreEntry> stores) {
    Set<String> zones =
        stores.stream().map(store -> store.status().zone()).collect(Collectors.toSet());
    return tables.stream()
        .filter(table -> !primaryZone(table).isEmpty() && zones.contains(primaryZone(table)))
        .sorted(Comparator.comparingLong(TableSchema::tableId))
        .limit(ZONED_TABLES_MAX)
        .map(
            table ->
                new PrimaryZones.Range(
                    KeyLabels.startOf(table.tableId()),
                    KeyLabels.startOf(table.tableId() + 1),
                    primaryZone(table)))
        .toList();
  }
}
