package io.arrowraft.dashboard.overview;

import io.arrowraft.catalog.BackupStatus;
import io.arrowraft.catalog.activity.ClusterActivity;
import io.arrowraft.dashboard.load.LoadInterval;
import io.arrowraft.dashboard.load.StoreHistory;
import io.arrowraft.dashboard.overview.OverviewView.Problem;
import io.arrowraft.dashboard.page.Formats;
import io.arrowraft.dashboard.source.RecordedBackups;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.gc.GarbageCollection;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.http.RegionCounts;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.state.ServiceSafePointRecord;
import io.arrowraft.proto.pd.SqlCollectResponse;
import io.arrowraft.proto.store.MetricValue;
import io.arrowraft.proto.store.ReadLoadResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the problems of a cluster. A problem that affects several stores is reported once. */
final class ClusterProblems {
  private static final int NAMED_MAX = 5;
  private static final int SLOW_SCORE = 80;
  private static final long CLOCK_OFFSET_MILLIS = 500;
  private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(14);
  private static final Duration LOCK_WAIT = Duration.ofSeconds(10);
  private static final Duration BACKUP_AGE = Duration.ofDays(2);
  private static final Duration LOG_BACKUP_LAG = Duration.ofMinutes(5);

  private final ClusterStatus cluster;
  private final long nowMillis;
  private final List<Problem> found = new ArrayList<>();

  ClusterProblems(ClusterStatus cluster, long nowMillis) {
    this.cluster = cluster;
    this.nowMillis = nowMillis;
    checkRegions();
    checkStores();
    checkGc();
  }

  /** Returns the problems, critical ones first. */
  List<Problem> all() {
    return found.stream().sorted(Comparator.comparing(problem -> !problem.critical())).toList();
  }

  private void checkRegions() {
    int replicas = cluster.config().get(ClusterSettings.MAX_REPLICAS);
    RegionCounts counts = new RegionCounts(cluster.regions(), replicas);
    if (counts.leaderless() > 0) {
      add(
          true,
          "No leader serves "
              + Formats.plural(counts.leaderless(), "region")
              + ", so the data there is unavailable.",
          "Start the stopped stores. If a majority is permanently lost, see `arrowraft recover stores --help`.");
    }
    if (counts.withMissingPeers() > 0) {
      long up = cluster.stores().stream().filter(store -> store.state().equals("Up")).count();
      add(
          false,
          "Replicas are missing in %s; %d are configured."
              .formatted(Formats.plural(counts.withMissingPeers(), "region"), replicas),
          up < replicas
              ? "Add a store with `arrowraft store add`, or lower `max-replicas`."
              : "The placement driver adds them. If the number does not fall, check the operators on the Stores page.");
    }
    if (counts.withDownPeers() > 0
        && cluster.stores().stream().allMatch(ClusterStatus.StoreEntry::connected)) {
      add(
          false,
          "A replica does not respond to its leader in "
              + Formats.plural(counts.withDownPeers(), "region")
              + ".",
          "Check the network between the stores, and their logs.");
    }
  }

  private void checkStores() {
    if (cluster.stores().isEmpty()) {
      add(true, "The cluster has no stores.", "Start one with `arrowraft store run`.");
    }
    stores(
        true,
        store -> !store.connected(),
        "No heartbeats arrive from %s.",
        "Restart the process or restore its network. If other stores can take its replicas, they are rebuilt after "
            + Formats.millis(cluster.config().downAfter().toMillis())
            + ". If the store is permanently lost, remove it with `arrowraft store drain`.");
    stores(
        true,
        store -> store.connected() && store.lowOnSpace(),
        "Disk space is low on %s.",
        "Free or add disk space, or add a store with `arrowraft store add`. A full store rejects writes.");
    stores(
        true,
        store -> store.connected() && store.stats().getDamagedRegionsIdCount() > 0,
        "Corrupt replicas were found on %s.",
        "The placement driver replaces them if another store has space. Check the disk and the store's log.");
    stores(
        false,
        store -> store.connected() && store.stats().getIsBusy(),
        "Requests are rejected because of overload on %s.",
        "Find the cause on the Heat map and Queries pages, reduce the load, or add a store.");
    stores(
        false,
        store -> store.connected() && store.stats().getSlowScore() >= SLOW_SCORE,
        "The disk is slow on %s.",
        "Check the disk, and other processes that use it.");
  }

  private void checkGc() {
    if (!cluster.config().get(ClusterSettings.GC_ENABLE)) {
      add(
          false,
          "Garbage collection is disabled, so old versions accumulate.",
          "Enable it with `arrowraft ctl config set gc-enable true`.");
      return;
    }
    // The same threshold as that of the alert ArrowraftGarbageCollectionLags.
    long tolerated =
        cluster.config().get(ClusterSettings.GC_LIFE_TIME).multipliedBy(2).plusHours(1).toMillis();
    Optional<ServiceSafePointRecord> holder =
        cluster.gc().holder().filter(service -> age(service.safePoint()) > tolerated);
    GarbageCollection.Progress progress = cluster.gc().progress();
    if (holder.isPresent()) {
      add(
          false,
          "The service safe point %s holds garbage collection back by %s."
              .formatted(
                  holder.get().service().toStringUtf8(),
                  Formats.millis(age(holder.get().safePoint()))),
          "Let its job finish. If the job is gone, delete the service safe point with `arrowraft ctl gc release`.");
    } else if (progress.safePoint() != 0
        && age(progress.safePoint()) > tolerated
        && !cluster.gc().lagging().isEmpty()) {
      add(
          false,
          "Garbage collection is "
              + Formats.millis(age(progress.safePoint()))
              + " behind, because locks are not resolved.",
          "The page GC and jobs lists the ranges. Check that their regions have leaders.");
    }
  }

  void checkZones(List<String> critical) {
    if (!critical.isEmpty()) {
      add(
          false,
          "The cluster would not survive the failure of zone "
              + String.join(" or ", critical)
              + ".",
          "The Topology page and `arrowraft ctl zone` show what would become unavailable.");
    }
  }

  void checkSql(List<SqlCollectResponse.Entry> servers, List<ClusterActivity.Wait> waits) {
    for (SqlCollectResponse.Entry entry : servers) {
      if (!entry.getProblem().isEmpty()) {
        add(
            false,
            "The SQL server at %s does not respond.".formatted(entry.getServer().getAddress()),
            "Restart it, and check that the load balancer uses another server.");
      }
    }
    long blocked =
        waits.stream()
            .map(wait -> wait.waiter().stateMillis())
            .filter(millis -> millis != null && millis > LOCK_WAIT.toMillis())
            .count();
    if (blocked > 0) {
      add(
          false,
          "Row locks block %s that began more than %d s ago."
              .formatted(Formats.plural(blocked, "statement"), LOCK_WAIT.toSeconds()),
          "The page Sessions and locks shows the holders. To roll one back, run `KILL` with its session id on its server.");
    }
  }

  void checkMembers(List<MemberCalls.Health> members) {
    for (MemberCalls.Health health : members) {
      if (!health.healthy()) {
        add(
            true,
            "The placement driver member %s at %s is not healthy."
                .formatted(health.member().name(), health.member().clientAddress()),
            "Restart it, or replace it with `arrowraft ctl member`. The cluster stops if a majority of the members fails.");
      }
    }
  }

  /**
   * Checks what the stores have reported.
   *
   * @param ownExpirySeconds when the first certificate of this member expires
   */
  void checkReports(Map<Long, StoreHistory.Latest> samples, double ownExpirySeconds) {
    BiFunction<ClusterStatus.StoreEntry, String, Stream<Double>> metric =
        (store, name) ->
            Stream.ofNullable(samples.get(store.id()))
                .map(sample -> sample.report().orElse(ReadLoadResponse.getDefaultInstance()))
                .flatMap(report -> LoadInterval.named(report, name))
                .map(MetricValue::getValue);
    double soon = (nowMillis + CERTIFICATE_NOTICE.toMillis()) / 1000.0;
    String expires =
        "A TLS certificate of %s expires within " + CERTIFICATE_NOTICE.toDays() + " days.";
    String renew = "Replace the certificate files. Servers load them without a restart.";
    if (ownExpirySeconds < soon) {
      add(true, expires.formatted("the placement driver's leader"), renew);
    }
    stores(
        true,
        store -> metric.apply(store, StoreHistory.CERTIFICATE_EXPIRY).anyMatch(at -> at < soon),
        expires,
        renew);
    stores(
        false,
        store ->
            store.connected()
                && samples.values().stream().anyMatch(other -> other.cannotReach(store.id())),
        "Another store cannot reach %s.",
        "The Topology page shows the failed links. Check the network between the stores.");
    stores(
        false,
        store -> metric.apply(store, StoreHistory.FAILED_TASKS).anyMatch(count -> count > 0),
        "A task has failed with an unexpected exception on %s.",
        "Look for the error in the store's log, and report it as a bug.");
    stores(
        false,
        store ->
            samples.containsKey(store.id())
                && Math.abs(samples.get(store.id()).clockOffsetMillis()) > CLOCK_OFFSET_MILLIS,
        "The clock of %s differs from the placement driver's by more than "
            + CLOCK_OFFSET_MILLIS
            + " ms.",
        "Synchronize the clocks of all servers with NTP.");
  }

  void checkBackup(long ageMillis) {
    if (ageMillis > BACKUP_AGE.toMillis()) {
      add(
          false,
          "The last backup is " + Formats.millis(ageMillis) + " old.",
          "Check the job that runs `arrowraft backup`.");
    }
  }

  void checkLogBackups(RecordedBackups backups) {
    for (BackupStatus.Job log : backups.jobs().stream().filter(RecordedBackups::isLog).toList()) {
      long lag = backups.lagMillis(log).orElse(0L);
      if (!backups.isRunning(log)) {
        add(
            false,
            "The log backup to %s has not reported since %s."
                .formatted(log.location(), Formats.time(log.updatedMillis())),
            "Restart `arrowraft backup log`. If garbage collection passes its checkpoint first, the log has a gap.");
      } else if (lag > LOG_BACKUP_LAG.toMillis()) {
        add(
            false,
            "The log backup to %s is %s behind.".formatted(log.location(), Formats.millis(lag)),
            "Check the output of `arrowraft backup log`, and that its storage is reachable.");
      }
    }
  }

  private long age(long timestamp) {
    return nowMillis - Timestamps.physicalMillis(timestamp);
  }

  /** Adds a problem if any store has it; {@code text} has a placeholder for the stores' names. */
  private void stores(
      boolean critical, Predicate<ClusterStatus.StoreEntry> affected, String text, String remedy) {
    List<String> names =
        cluster.stores().stream()
            .filter(affected)
            .map(store -> store.id() + " (" + store.address() + ")")
            .toList();
    if (!names.isEmpty()) {
      String named = names.stream().limit(NAMED_MAX).collect(Collectors.joining(", "));
      String more = names.size() > NAMED_MAX ? " and " + (names.size() - NAMED_MAX) + " more" : "";
      add(
          critical,
          text.formatted((names.size() == 1 ? "store " : "stores ") + named + more),
          remedy);
    }
  }

  private void add(boolean critical, String text, String remedy) {
    found.add(new Problem(critical, text, remedy));
  }
}
