package io.arrowraft.dashboard.jobs;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.BackupStatus;
import io.arrowraft.catalog.change.JobProgress;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.dashboard.page.Formats;
import io.arrowraft.dashboard.page.PageRequest;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.dashboard.page.Paged;
import io.arrowraft.dashboard.source.CachedSource;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.dashboard.source.Observed;
import io.arrowraft.dashboard.source.RecordedBackups;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.job.JobRegistry;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionKeyOrder;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.state.ServiceSafePointRecord;
import io.arrowraft.proto.pd.JobReport;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Builds the view of the page "GC and jobs". */
public final class JobsPage {
  private static final int JOBS_MAX = 200;

  /** A running job reports every few seconds. After this silence its process may have died. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(20);

  private static final String STREAM = "change stream";
  private static final String LOG_BACKUP = "log backup";
  private static final String NO_CONTACT = "no contact";

  /** By the prefix of a service safe point's name. The longest matching prefix applies. */
  private static final Map<String, String> PURPOSES =
      Map.of(
          "gc_worker", "GC life time",
          "backup-", "backup",
          "backup-log-", LOG_BACKUP,
          "import-", "import",
          "snapshot-", "application snapshot",
          "spark-", "Spark query",
          "spark-stream-", STREAM,
          "sql-server-", "SQL server");

  private final DashboardSources sources;
  private final CachedSource<List<JobProgress>> schemaChanges;

  public JobsPage(DashboardSources sources) {
    this.sources = sources;
    this.schemaChanges = sources.fromCatalog(client -> client.tables().changes().active());
  }

  public PageRoute page() {
    return PageRoute.of("/jobs", "GC and jobs", "jobs.jte", this::load);
  }

  private CompletableFuture<JobsView> load(PageRequest request) {
    CompletableFuture<ClusterStatus> cluster = sources.cluster();
    CompletableFuture<Observed<KeyLabels>> catalog = sources.catalog();
    CompletableFuture<Observed<List<JobProgress>>> changes = schemaChanges.get();
    CompletableFuture<Observed<RecordedBackups>> backups = sources.backups();
    return CompletableFuture.allOf(cluster, catalog, changes, backups)
        .thenApply(
            all ->
                view(
                    request,
                    cluster.join(),
                    catalog.join().orElse(KeyLabels.NONE),
                    changes.join(),
                    backups.join()));
  }

  private JobsView view(
      PageRequest request,
      ClusterStatus cluster,
      KeyLabels labels,
      Observed<List<JobProgress>> changes,
      Observed<RecordedBackups> recorded) {
    long now = sources.time().wallMillis();
    ClusterStatus.Gc gc = cluster.gc();
    List<JobsView.ServiceRow> services =
        gc.services().stream()
            .map(JobsPage::service)
            .sorted(Comparator.comparingLong(JobsView.ServiceRow::safePointMillis))
            .toList();
    List<JobsView.JobRow> jobs = new ArrayList<>();
    changes.orElse(List.of()).forEach(change -> jobs.add(schemaChange(change)));
    RecordedBackups backups = recorded.orElse(RecordedBackups.NONE);
    backups.jobs().forEach(job -> jobs.add(backup(job, backups)));
    services.stream()
        .filter(service -> service.purpose().equals(STREAM))
        .forEach(service -> jobs.add(stream(service, now)));
    cluster.jobs().stream()
        .sorted(
            Comparator.comparing(
                    (JobRegistry.Entry job) -> job.report().getState() != JobReport.State.RUNNING)
                .thenComparing(job -> -job.report().getId()))
        .forEach(job -> jobs.add(reported(job, cluster, now)));
    backups.last().ifPresent(last -> jobs.add(lastBackup(last)));
    long safePoint = gc.progress().safePoint();
    return new JobsView(
        now,
        cluster.config().get(ClusterSettings.GC_ENABLE),
        cluster.config().get(ClusterSettings.GC_LIFE_TIME).toMillis(),
        safePoint == 0 ? null : Timestamps.physicalMillis(safePoint),
        gc.holder().map(JobsPage::service).orElse(null),
        Paged.of(services, request, service -> service),
        gc.lagging().stream()
            .map(lag -> labels.ofRegion(lag.start(), lag.end(), request.isAdministrator()))
            .toList(),
        jobs.stream().limit(JOBS_MAX).toList(),
        changes.staleness() != null ? changes.staleness() : recorded.staleness());
  }

  private static JobsView.ServiceRow service(ServiceSafePointRecord service) {
    String name = service.service().toStringUtf8();
    return new JobsView.ServiceRow(
        name,
        PURPOSES.entrySet().stream()
            .filter(purpose -> name.startsWith(purpose.getKey()))
            .max(Comparator.comparingInt(purpose -> purpose.getKey().length()))
            .map(Map.Entry::getValue)
            .orElse("other"),
        service.owner(),
        Timestamps.physicalMillis(service.safePoint()),
        service.expiresAt() > Long.MAX_VALUE / 1000 ? null : service.expiresAt() * 1000);
  }

  /** Omits the reason for a rollback, which may contain the values of a row. */
  private static JobsView.JobRow schemaChange(JobProgress change) {
    long total = change.rowsExpected().orElse(0);
    return new JobsView.JobRow(
        "schema change",
        change.table() + ": " + change.change(),
        "",
        change.phase().toLowerCase(Locale.ROOT).replace('_', ' '),
        change.rowsDone(),
        total,
        change.rowsDone() + total == 0 ? "" : describe(change.rowsDone(), total, "rows"),
        null);
  }

  private static JobsView.JobRow backup(BackupStatus.Job job, RecordedBackups backups) {
    boolean log = RecordedBackups.isLog(job);
    String progress =
        log
            ? backups.lagMillis(job).map(lag -> Formats.millis(lag) + " behind").orElse(job.phase())
            : job.phase()
                + (job.expected() > 0
                    ? ", " + Formats.percent(Math.min(job.done(), job.expected()), job.expected())
                    : "");
    return new JobsView.JobRow(
        log ? LOG_BACKUP : job.kind(),
        job.location(),
        "",
        backups.isRunning(job) ? "running" : NO_CONTACT,
        log ? 0 : job.done(),
        job.expected(),
        progress,
        Math.max(0, job.updatedMillis() - job.startedMillis()));
  }

  private static JobsView.JobRow lastBackup(BackupStatus.Completed last) {
    String progress =
        Formats.bytes(last.fileBytes())
            + ", as of "
            + Formats.time(last.timestamp().physicalMillis());
    return new JobsView.JobRow("backup", last.location(), "", "finished", 0, 0, progress, null);
  }

  /** A stream advances its service safe point as it commits, so that is its position. */
  private static JobsView.JobRow stream(JobsView.ServiceRow service, long now) {
    String behind = Formats.millis(Math.max(0, now - service.safePointMillis())) + " behind";
    return new JobsView.JobRow(
        service.purpose(), service.name(), service.owner(), "registered", 0, 0, behind, null);
  }

  private static JobsView.JobRow reported(JobRegistry.Entry job, ClusterStatus cluster, long now) {
    JobReport report = job.report();
    boolean running = report.getState() == JobReport.State.RUNNING;
    long done =
        report.getTableId() == 0 ? report.getDone() : tableBytes(cluster, report.getTableId());
    return new JobsView.JobRow(
        report.getKind(),
        report.getSubject(),
        job.owner(),
        running && now - job.reportedMillis() > SILENCE_MAX.toMillis()
            ? NO_CONTACT
            : report.getState().name().toLowerCase(Locale.ROOT),
        done,
        report.getTotal(),
        describe(done, report.getTotal(), report.getUnit()),
        report.getElapsedMillis());
  }

  /** Returns the size of the regions that start within a table. */
  private static long tableBytes(ClusterStatus cluster, long tableId) {
    KeyRange keys = Memcomparable.encode(KeyRange.prefix(TableKeys.tablePrefix(tableId)));
    ByteString start = ByteString.copyFrom(keys.start().unsafeArray());
    ByteString end = ByteString.copyFrom(keys.end().unsafeArray());
    return cluster.regions().stream()
        .dropWhile(region -> RegionKeyOrder.compare(region.startKey(), start) < 0)
        .takeWhile(region -> RegionKeyOrder.compare(region.startKey(), end) < 0)
        .mapToLong(RegionInfo::approximateBytes)
        .sum();
  }

  private static String describe(long done, long total, String unit) {
    Function<Number, String> format = unit.equals("bytes") ? Formats::bytes : Formats::count;
    return format.apply(done)
        + (total > 0 ? " of " + format.apply(total) : "")
        + (unit.equals("bytes") ? "" : " " + unit);
  }
}
