package io.arrowraft.pd.unsaferecovery;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.service.RecoveryHistory;
import io.arrowraft.pd.service.StoreLifecycle;
import io.arrowraft.pd.unsaferecovery.LostRange.Loss;
import io.arrowraft.pd.unsaferecovery.UnsafeRecovery.Event;
import io.arrowraft.pd.unsaferecovery.UnsafeRecovery.Progress;
import io.arrowraft.pd.unsaferecovery.UnsafeRecovery.State;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.RebuildRegionsRequest;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of unsafe recovery. Repeats rounds until all key ranges are served or it times out. */
final class RecoveryRun {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryRun.class);
  private static final Duration ROUND_INTERVAL = Duration.ofSeconds(1);

  /** How long a region with a majority may stay unsettled before it is rebuilt too. */
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Added to the highest known version. The failed stores may have applied splits that they never
   * reported, and clients may have cached the resulting regions.
   */
  private static final long VERSION_MARGIN = 100_000;

  private static final int EVENTS_MAX = 100;
  private static final int IDS_AT_ONCE = 1_000;

  private final SurvivingStores stores;
  private final LeaderState leader;
  private final TimeSource time;
  private final Duration timeout;
  private final long startNanos;
  private final ArrayDeque<Event> events = new ArrayDeque<>();
  private final Map<Long, Long> unsettledSinceNanos = new TreeMap<>();
  private final Map<ByteString, LostRange> rebuilt =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());

  /** The replicas that the next round fences, by store. */
  private Map<Long, Set<Long>> toFence = Map.of();

  private State state = State.RUNNING;

  RecoveryRun(SurvivingStores stores, TimeSource time, Duration timeout) {
    this.stores = stores;
    this.leader = stores.leader();
    this.time = time;
    this.timeout = timeout;
    this.startNanos = time.nanos();
  }

  /** Keeps the ranges of an earlier attempt in the report, because no later plan contains them. */
  void continueFrom(RecoveryRun earlier) {
    if (stores.failed().containsAll(earlier.stores.failed())) {
      rebuilt.putAll(earlier.rebuilt);
    }
  }

  boolean isRunning() {
    return state == State.RUNNING;
  }

  Progress progress() {
    return new Progress(state, List.copyOf(events), List.copyOf(rebuilt.values()));
  }

  void start() {
    note("Pausing scheduling and removing stores " + stores.failed() + " from the cluster.");
    leader.scheduling().suspend("unsafe recovery is running");
    CompletableFuture.allOf(
            stores.failed().stream()
                .map(id -> StoreLifecycle.markFailed(leader, id))
                .toArray(CompletableFuture<?>[]::new))
        .whenComplete(
            (none, failure) -> {
              if (failure == null) {
                round();
              } else {
                end(
                    leader.serving() ? State.FAILED : State.INTERRUPTED,
                    "Cannot remove the failed stores: " + Async.cause(failure).getMessage());
              }
            });
  }

  private void round() {
    if (!leader.serving()) {
      end(State.INTERRUPTED, "The placement driver leader changed. Run the recovery again.");
      return;
    }
    if (time.nanos() - startNanos > timeout.toNanos()) {
      end(
          State.FAILED,
          "Timed out after %d s. Run the recovery again to continue. Last status: %s"
              .formatted(timeout.toSeconds(), events.getLast().info()));
      return;
    }
    Map<Long, Set<Long>> fence = toFence;
    toFence = Map.of();
    // Ids increase across leaders, so stores can use them to reject the requests of older rounds.
    leader
        .ids()
        .next(1)
        .thenCompose(
            round ->
                stores
                    .inspect(round, fence)
                    .thenCompose(
                        reports -> step(round, new RecoveryPlan(reports, this::isOverdue))))
        .whenComplete(
            (none, failure) -> {
              if (failure != null) {
                LOG.debug("A round of unsafe recovery failed", failure);
                note("Retrying: " + Async.cause(failure).getMessage());
              }
              if (isRunning()) {
                stores
                    .loop()
                    .schedule(toFence.isEmpty() ? ROUND_INTERVAL : Duration.ZERO, this::round);
              }
            });
  }

  private boolean isOverdue(long regionId) {
    Long since = unsettledSinceNanos.get(regionId);
    return since != null && time.nanos() - since > SETTLE_TIMEOUT.toNanos();
  }

  private CompletableFuture<Void> step(long round, RecoveryPlan plan) {
    unsettledSinceNanos.keySet().removeIf(id -> !plan.isUnsettledOrLost(id));
    if (!plan.unsettled().isEmpty()) {
      plan.unsettled().forEach(id -> unsettledSinceNanos.putIfAbsent(id, time.nanos()));
      note(
          "Waiting for %d regions to elect a leader or to complete a split or merge, such as %s."
              .formatted(plan.unsettled().size(), plan.unsettled().stream().limit(5).toList()));
      return CompletableFuture.completedFuture(null);
    }
    toFence = plan.toFence();
    if (!toFence.isEmpty()) {
      note(
          "Stopping %d replicas of the lost regions on stores %s."
              .formatted(toFence.values().stream().mapToInt(Set::size).sum(), toFence.keySet()));
      return CompletableFuture.completedFuture(null);
    }
    List<LostRange> ranges = plan.ranges(leader.regions());
    if (!ranges.isEmpty() || !plan.storesWithFencedReplicas().isEmpty()) {
      RecoveryHistory history = new RecoveryHistory(leader);
      // The ranges are in key order. One entry covers them all, which keeps the history small.
      CompletableFuture<?> recorded =
          ranges.isEmpty()
              ? CompletableFuture.completedFuture(null)
              : history
                  .record(ranges.get(0).start(), ranges.get(ranges.size() - 1).end())
                  .thenCompose(done -> stores.awaitCopies(history));
      return recorded
          .thenCompose(done -> allocateIds(2 * ranges.size(), new ArrayDeque<>()))
          .thenCompose(ids -> rebuild(round, plan, ranges, ids));
    }
    if (leader.regions().isComplete()
        && leader.regions().all().stream().allMatch(r -> plan.isWorking(r.id()) && isLed(r))) {
      end(State.FINISHED, "Unsafe recovery finished: all regions have a leader.");
    } else {
      note("Waiting for the heartbeats of the region leaders.");
    }
    return CompletableFuture.completedFuture(null);
  }

  private boolean isLed(RegionInfo region) {
    return region.leaderStore() != 0 && !StoreLifecycle.isRemoved(leader, region.leaderStore());
  }

  private CompletableFuture<ArrayDeque<Long>> allocateIds(int count, ArrayDeque<Long> ids) {
    int batch = Math.min(IDS_AT_ONCE, count - ids.size());
    if (batch == 0) {
      return CompletableFuture.completedFuture(ids);
    }
    return leader
        .ids()
        .next(batch)
        .thenCompose(
            last -> {
              for (int i = 0; i < batch; i++) {
                ids.add(last - batch + 1 + i);
              }
              return allocateIds(count, ids);
            });
  }

  private CompletableFuture<Void> rebuild(
      long round, RecoveryPlan plan, List<LostRange> ranges, ArrayDeque<Long> ids) {
    long known =
        leader.regions().all().stream().mapToLong(r -> r.epoch().getVersion()).max().orElse(0);
    RegionEpoch epoch =
        RegionEpoch.newBuilder()
            .setVersion(Math.max(known, plan.versionMax()) + VERSION_MARGIN)
            .setConfVer(1)
            .build();
    Map<Long, RebuildRegionsRequest.Builder> requests = new TreeMap<>();
    plan.storesWithFencedReplicas()
        .forEach(store -> requests.put(store, RebuildRegionsRequest.newBuilder()));
    for (LostRange range : ranges) {
      Region region =
          Region.newBuilder()
              .setId(ids.remove())
              .setStartKey(range.start())
              .setEndKey(range.end())
              .setRegionEpoch(epoch)
              .addPeers(Peer.newBuilder().setId(ids.remove()).setStoreId(range.storeId()))
              .build();
      RebuildRegionsRequest.Builder request =
          requests.computeIfAbsent(range.storeId(), store -> RebuildRegionsRequest.newBuilder());
      if (range.loss() == Loss.ALL_DATA) {
        request.addEmpty(region);
      } else {
        request.addKept(region);
      }
      record(range, region.getId());
    }
    long empty = ranges.stream().filter(range -> range.loss() == Loss.ALL_DATA).count();
    note(
        "Rebuilding %d ranges from surviving replicas and %d ranges without data on stores %s."
            .formatted(ranges.size() - empty, empty, requests.keySet()));
    List<CompletableFuture<?>> calls = new ArrayList<>();
    requests.forEach(
        (store, request) -> calls.add(stores.rebuild(store, request.setRound(round).build())));
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
  }

  /** Records a range before it is sent, because the store's response may be lost. */
  private void record(LostRange range, long newRegionId) {
    // A range that was re-created empty has lost its data, even if it is later rebuilt once more.
    rebuilt.merge(range.start(), range, (old, now) -> old.loss() == Loss.ALL_DATA ? old : now);
    LOG.atWarn()
        .addKeyValue("start", HexFormat.of().formatHex(range.start().toByteArray()))
        .addKeyValue("end", HexFormat.of().formatHex(range.end().toByteArray()))
        .addKeyValue("store", range.storeId())
        .addKeyValue("oldRegion", range.regionId())
        .addKeyValue("newRegion", newRegionId)
        .addKeyValue("loss", range.loss())
        .log("Unsafe recovery is rebuilding a key range");
  }

  private void end(State outcome, String info) {
    state = outcome;
    leader.scheduling().resume();
    note(info);
  }

  private void note(String info) {
    if (!events.isEmpty() && events.getLast().info().equals(info)) {
      return;
    }
    if (events.size() == EVENTS_MAX) {
      events.removeFirst();
    }
    events.add(new Event(Instant.ofEpochMilli(time.wallMillis()), info));
    LOG.atInfo().addKeyValue("status", info).log("Unsafe recovery made progress");
  }
}
