package io.arrowraft.dashboard.overview;

import io.arrowraft.catalog.activity.ClusterActivity;
import io.arrowraft.dashboard.load.LoadInterval.Load;
import io.arrowraft.dashboard.load.StoreHistory;
import io.arrowraft.dashboard.page.PageRequest;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.dashboard.page.TimeChart;
import io.arrowraft.dashboard.source.CachedSource;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.dashboard.source.Observed;
import io.arrowraft.dashboard.source.RecordedBackups;
import io.arrowraft.dashboard.topology.Topology;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.proto.pd.SqlCollectResponse;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Builds the view of the Overview page. */
public final class OverviewPage {
  private static final int DEFAULT_MINUTES = 15;

  private final DashboardSources sources;
  private final StoreHistory history;
  private final Supplier<CompletableFuture<List<ClusterActivity.Wait>>> lockWaits;
  private final CachedSource<List<MemberCalls.Health>> members;

  public OverviewPage(
      DashboardSources sources,
      StoreHistory history,
      Supplier<CompletableFuture<List<ClusterActivity.Wait>>> lockWaits) {
    this.lockWaits = lockWaits;
    this.sources = sources;
    this.history = history;
    this.members = sources.cached(Duration.ofSeconds(2), sources::members);
  }

  public PageRoute page() {
    return PageRoute.of("", "Overview", "overview.jte", this::load);
  }

  private CompletableFuture<OverviewView> load(PageRequest request) {
    int minutes = request.number("minutes", DEFAULT_MINUTES);
    CompletableFuture<ClusterStatus> cluster = sources.cluster();
    CompletableFuture<List<MemberCalls.Health>> health =
        members.get().thenApply(known -> known.orElse(List.of()));
    CompletableFuture<List<StoreHistory.Sample>> samples = history.samples();
    CompletableFuture<Observed<RecordedBackups>> backup = sources.backups();
    CompletableFuture<List<SqlCollectResponse.Entry>> sql = sources.sqlServers();
    CompletableFuture<List<ClusterActivity.Wait>> waits = lockWaits.get();
    return CompletableFuture.allOf(cluster, health, sql, waits, backup, samples)
        .thenApply(
            all ->
                view(
                    cluster.join(),
                    health.join(),
                    sql.join(),
                    waits.join(),
                    backup.join(),
                    samples.join(),
                    minutes));
  }

  private OverviewView view(
      ClusterStatus cluster,
      List<MemberCalls.Health> health,
      List<SqlCollectResponse.Entry> sql,
      List<ClusterActivity.Wait> waits,
      Observed<RecordedBackups> backup,
      List<StoreHistory.Sample> recorded,
      int minutes) {
    long now = sources.time().wallMillis();
    RecordedBackups backups = backup.orElse(RecordedBackups.NONE);
    Optional<Long> backupAge =
        backups.last().map(last -> Math.max(0, now - last.timestamp().physicalMillis()));
    ClusterProblems problems = new ClusterProblems(cluster, now);
    problems.checkMembers(health);
    problems.checkSql(sql, waits);
    problems.checkZones(Topology.of(cluster, health, sql).criticalZones());
    problems.checkReports(history.latest(), ownCertificateExpiry());
    backupAge.ifPresent(problems::checkBackup);
    problems.checkLogBackups(backups);
    List<StoreHistory.Sample> samples =
        recorded.stream().filter(sample -> sample.seconds() >= now / 1000 - 60L * minutes).toList();
    return new OverviewView(
        problems.all(),
        cluster.stores().size(),
        cluster.stores().stream().filter(ClusterStatus.StoreEntry::connected).count(),
        cluster.regions().size(),
        cluster.stores().stream().mapToLong(store -> store.stats().getCapacity()).sum(),
        cluster.stores().stream().mapToLong(store -> store.stats().getAvailable()).sum(),
        samples.isEmpty() ? null : samples.get(samples.size() - 1).load(),
        backupAge.orElse(null),
        backups.last().map(last -> !last.wholeCluster()).orElse(false),
        backups.jobs().stream()
            .filter(RecordedBackups::isLog)
            .flatMap(log -> backups.lagMillis(log).stream())
            .min(Long::compare)
            .orElse(null),
        backup.staleness(),
        minutes,
        charts(samples));
  }

  private double ownCertificateExpiry() {
    return sources.meters().find(StoreHistory.CERTIFICATE_EXPIRY).gauges().stream()
        .mapToDouble(Gauge::value)
        .min()
        .orElse(Double.POSITIVE_INFINITY);
  }

  private static List<TimeChart> charts(List<StoreHistory.Sample> samples) {
    List<Long> seconds = samples.stream().map(StoreHistory.Sample::seconds).toList();
    BiFunction<String, Function<Load, Double>, TimeChart.Line> line =
        (name, value) ->
            new TimeChart.Line(
                name,
                samples.stream()
                    .map(sample -> sample.load() == null ? null : value.apply(sample.load()))
                    .toList());
    return List.of(
        new TimeChart(
            "Key-value requests per second",
            "count",
            seconds,
            List.of(
                line.apply("Reads", Load::readsPerSecond),
                line.apply("Writes", Load::writesPerSecond))),
        new TimeChart(
            "p99 latency in the stores",
            "millis",
            seconds,
            List.of(
                line.apply("Reads", Load::readP99Millis),
                line.apply("Writes", Load::writeP99Millis))),
        new TimeChart(
            "Rows scanned by pushed-down queries per second",
            "count",
            seconds,
            List.of(line.apply("Rows", Load::scannedRowsPerSecond))),
        new TimeChart(
            "Freshness: wait until a query sees all commits",
            "millis",
            seconds,
            List.of(line.apply("Average", Load::freshnessMillis))));
  }
}
