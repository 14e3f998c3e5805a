package io.arrowraft.dashboard.load;

import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.dashboard.source.Observed;
import io.arrowraft.dashboard.source.StoreFanOut;
import io.arrowraft.pd.history.History;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.state.NotLeaderException;
import io.arrowraft.proto.store.ReadLoadRequest;
import io.arrowraft.proto.store.ReadLoadResponse;
import io.arrowraft.proto.store.StoreReportsGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RoundTrips;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples all stores while this member is the leader, and adds the cluster's totals and the changes
 * of settings to the replicated history.
 */
public final class StoreHistory {
  public static final String CERTIFICATE_EXPIRY =
      "arrowraft_tls_certificate_expiry_timestamp_seconds";
  public static final String FAILED_TASKS = "arrowraft_runtime_failed_tasks_total";

  private static final Logger LOG = LoggerFactory.getLogger(StoreHistory.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final int PING_TARGETS_MAX = 12;
  private static final ReadLoadRequest REQUEST =
      ReadLoadRequest.newBuilder()
          .addAllMetrics(
              List.of(
                  LoadInterval.SCANNED_ROWS,
                  LoadInterval.FRESHNESS,
                  LoadInterval.CPU_NANOS,
                  CERTIFICATE_EXPIRY,
                  FAILED_TASKS))
          .build();

  /**
   * The cluster's totals at one time.
   *
   * @param load null if no store responded
   */
  public record Sample(long seconds, LoadInterval.Load load) {}

  /**
   * The last sample of one store.
   *
   * @param load null until the store has responded twice
   * @param clockOffsetMillis a lower bound on how far the store's clock is ahead of this member's,
   *     or behind it if negative
   */
  public record Latest(
      Observed<ReadLoadResponse> report, LoadInterval.Load load, long clockOffsetMillis) {
    /** Returns the round-trip times to other stores in microseconds, unless they are outdated. */
    public Map<Long, Long> roundTrips() {
      return report.staleness() == null ? report.value().getRoundTripMicrosMap() : Map.of();
    }

    public boolean cannotReach(long store) {
      return roundTrips().getOrDefault(store, 0L) == RoundTrips.UNREACHABLE;
    }
  }

  private final DashboardSources sources;
  private final StoreFanOut<ReadLoadRequest, ReadLoadResponse> stores;

  private Map<Long, Latest> latest = Map.of();

  public StoreHistory(DashboardSources sources) {
    this.sources = sources;
    this.stores = new StoreFanOut<>(sources, RpcMethods.of(StoreReportsGrpc.getReadLoadMethod()));
  }

  /** Samples until the event loop is closed. */
  public void start() {
    sources.loop().schedule(INTERVAL, () -> sample().thenRun(this::start));
  }

  /** Returns the samples, oldest first. */
  public CompletableFuture<List<Sample>> samples() {
    return sources
        .records(records -> records.history(History.Kind.LOAD))
        .thenApply(StoreHistory::decode);
  }

  /** Returns the last sample of each store, by store id. */
  public Map<Long, Latest> latest() {
    return latest;
  }

  /** Takes one sample. Never fails. */
  CompletableFuture<Void> sample() {
    long beganMillis = sources.time().wallMillis();
    return sources
        .stores()
        .thenCompose(
            all ->
                stores.call(all, REQUEST.toBuilder().addAllPingStoreIds(pingTargets(all)).build()))
        .thenCompose(reports -> recordSettingChanges(reports).thenApply(recorded -> reports))
        .thenApply(reports -> LoadInterval.Load.encode(update(reports, beganMillis)))
        .thenCompose(
            load ->
                sources.records(
                    records ->
                        records.addHistory(
                            List.of(new History.Entry(History.Kind.LOAD, beganMillis, load)))))
        .exceptionally(
            failure -> {
              if (!(Async.cause(failure) instanceof NotLeaderException)) {
                LOG.warn("Failed to sample the load of the stores", failure);
              }
              latest = Map.of();
              return null;
            });
  }

  /** Adds the stores' changes of settings to the event log, unless any leader has added them. */
  private CompletableFuture<Void> recordSettingChanges(
      Map<Long, Observed<ReadLoadResponse>> reports) {
    Set<History.Entry> added = new LinkedHashSet<>();
    reports.forEach((id, report) -> added.addAll(settingChanges(id, report)));
    latest.forEach((id, known) -> settingChanges(id, known.report()).forEach(added::remove));
    if (added.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return sources
        .records(records -> records.history(History.Kind.SETTING))
        .thenCompose(
            recorded -> {
              recorded.forEach(added::remove);
              return sources.records(records -> records.addHistory(List.copyOf(added)));
            });
  }

  private static List<History.Entry> settingChanges(long store, Observed<ReadLoadResponse> report) {
    return Stream.ofNullable(report.value())
        .flatMap(value -> value.getSettingEventsList().stream())
        .map(
            event ->
                new History.Entry(
                    History.Kind.SETTING,
                    event.getMillis(),
                    "%s on store %d.".formatted(event.getText(), store)))
        .toList();
  }

  /** Selects the stores to which latency is measured: the first of each zone, then the second. */
  public static List<Long> pingTargets(List<ClusterStatus.StoreEntry> stores) {
    Map<String, Integer> counts = new HashMap<>();
    Map<Long, Integer> ranks = new TreeMap<>();
    stores.forEach(
        store -> ranks.put(store.id(), counts.merge(store.status().zone(), 1, Integer::sum)));
    return ranks.keySet().stream()
        .sorted(Comparator.comparing(ranks::get))
        .limit(PING_TARGETS_MAX)
        .toList();
  }

  private static List<Sample> decode(List<History.Entry> entries) {
    NavigableMap<Long, Sample> samples = new TreeMap<>();
    for (History.Entry entry : entries) {
      long seconds = entry.millis() / 1000;
      // Charts need ascending times, and the wall clock may jump backwards.
      samples.tailMap(seconds).clear();
      if (!samples.isEmpty() && seconds - samples.lastKey() > 2 * INTERVAL.toSeconds()) {
        // Interrupts the lines for the time in which no leader took samples.
        samples.put(seconds - 1, new Sample(seconds - 1, null));
      }
      samples.put(seconds, new Sample(seconds, LoadInterval.Load.decode(entry.text())));
    }
    return List.copyOf(samples.values());
  }

  private LoadInterval.Load update(
      Map<Long, Observed<ReadLoadResponse>> reports, long beganMillis) {
    long endedMillis = sources.time().wallMillis();
    LoadInterval cluster = new LoadInterval();
    Map<Long, Latest> updated = new TreeMap<>();
    reports.forEach(
        (id, report) -> {
          Latest known = latest.get(id);
          if (report.staleness() != null) {
            updated.put(id, new Latest(report, known == null ? null : known.load(), 0));
            return;
          }
          ReadLoadResponse before = known == null ? null : known.report().value();
          LoadInterval.Load load = null;
          if (before != null && LoadInterval.continues(before, report.value())) {
            cluster.add(before, report.value());
            load = new LoadInterval().add(before, report.value()).summary();
          }
          long clock = report.value().getWallMillis();
          long offset = clock - Math.max(beganMillis, Math.min(endedMillis, clock));
          updated.put(id, new Latest(report, load, offset));
        });
    latest = updated;
    return cluster.summary();
  }
}
