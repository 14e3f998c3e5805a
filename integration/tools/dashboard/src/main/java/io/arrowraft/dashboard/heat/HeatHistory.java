package io.arrowraft.dashboard.heat;

import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.pd.http.ClusterRecords;
import io.arrowraft.proto.activity.ActivityGrpc;
import io.arrowraft.proto.activity.ListTrafficRequest;
import io.arrowraft.proto.activity.ListTrafficResponse;
import io.arrowraft.proto.activity.TrafficInterval;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the traffic of all stores every ten seconds. Followers do so too, because the history is
 * too large for the replicated state. It keeps 60 columns of at most 256 key ranges for each {@link
 * HeatWindow}.
 */
final class HeatHistory {
  private static final int RANGES_MAX = 256;
  private static final HeatWindow FINEST = HeatWindow.TEN_MINUTES;

  /** How long after an interval's end the stores are queried. It allows for differing clocks. */
  private static final long DELAY_MILLIS = 1000;

  private static final Duration RECENT = Duration.ofSeconds(30);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final RpcMethod<ListTrafficRequest, ListTrafficResponse> LIST =
      RpcMethods.of(ActivityGrpc.getListTrafficMethod());
  private static final Logger LOG = LoggerFactory.getLogger(HeatHistory.class);

  /** The ranges of each column, by its start time. */
  private final Map<HeatWindow, NavigableMap<Long, List<HeatRange>>> columns =
      new EnumMap<>(HeatWindow.class);

  /** For each store, the time from which its intervals have not been received yet. */
  private final Map<Long, Long> nextMillis = new HashMap<>();

  private List<Long> silentStores = List.of();
  private long endMillis;

  HeatHistory(long nowMillis) {
    this.endMillis = FINEST.columnAt(nowMillis);
    for (HeatWindow window : HeatWindow.values()) {
      columns.put(window, new TreeMap<>());
    }
  }

  /** Schedules the next round, which schedules the one after it. */
  void collectFrom(DashboardSources sources) {
    long now = sources.time().wallMillis();
    long end = FINEST.columnAt(now) + FINEST.columnMillis();
    sources
        .loop()
        .schedule(
            Duration.ofMillis(end + DELAY_MILLIS - now),
            () ->
                sources
                    .records(ClusterRecords::storeAddresses)
                    .thenCompose(stores -> collect(sources, stores, end))
                    .whenComplete(
                        (done, failure) -> {
                          if (failure != null) {
                            LOG.warn("Failed to collect the traffic of the stores", failure);
                          }
                          collectFrom(sources);
                        }));
  }

  private CompletableFuture<Void> collect(
      DashboardSources sources, Map<Long, String> stores, long end) {
    nextMillis.keySet().retainAll(stores.keySet());
    List<TrafficInterval> received = new ArrayList<>();
    SortedSet<Long> silent = new TreeSet<>();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (long store : stores.keySet()) {
      ListTrafficRequest request =
          ListTrafficRequest.newBuilder().setFromMs(nextMillis.getOrDefault(store, 0L)).build();
      calls.add(
          Async.on(sources.loop(), sources.rpc().call(stores.get(store), LIST, request, TIMEOUT))
              .handle(
                  (response, failure) -> {
                    if (failure != null) {
                      return silent.add(store);
                    }
                    response
                        .getIntervalsList()
                        .forEach(each -> nextMillis.put(store, each.getStartMs() + 1));
                    return received.addAll(response.getIntervalsList());
                  }));
    }
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .thenRun(
            () -> {
              silentStores = List.copyOf(silent);
              add(received, end);
            });
  }

  /**
   * Adds intervals of any stores, and discards what has left the windows.
   *
   * @param end the time up to which the stores have been queried
   */
  void add(List<TrafficInterval> intervals, long end) {
    endMillis = end;
    Map<Long, List<HeatRange>> byStart = new TreeMap<>();
    for (TrafficInterval interval : intervals) {
      // A store whose clock is far ahead must not create columns that never expire.
      byStart
          .computeIfAbsent(Math.min(interval.getStartMs(), end), absent -> new ArrayList<>())
          .addAll(interval.getRangesList().stream().map(HeatRange::of).toList());
    }
    byStart.forEach(
        (start, ranges) -> {
          List<HeatRange> compacted = HeatRange.compact(ranges, RANGES_MAX);
          columns.forEach(
              (window, kept) -> kept.merge(window.columnAt(start), compacted, HeatHistory::union));
        });
    columns.forEach((window, kept) -> kept.headMap(window.startBefore(end)).clear());
  }

  private static List<HeatRange> union(List<HeatRange> first, List<HeatRange> second) {
    return HeatRange.compact(Stream.concat(first.stream(), second.stream()).toList(), RANGES_MAX);
  }

  /** Returns the time up to which the history is complete. */
  long endMillis() {
    return endMillis;
  }

  /** Returns the ranges of the column that starts at a time. */
  List<HeatRange> column(HeatWindow window, long startMillis) {
    return columns.get(window).getOrDefault(startMillis, List.of());
  }

  List<TableTraffic> recentTraffic(KeyLabels labels) {
    return TableTraffic.of(
        columns.get(FINEST).subMap(endMillis - RECENT.toMillis(), endMillis).values().stream()
            .flatMap(List::stream)
            .toList(),
        RECENT,
        labels);
  }

  /** Returns the stores that did not respond in the last round. */
  List<Long> silentStores() {
    return silentStores;
  }
}
