package io.arrowraft.pd.http;

import io.arrowraft.pd.flow.HotRegion;
import io.arrowraft.pd.flow.HotView;
import io.arrowraft.pd.flow.TrafficKind;
import io.arrowraft.pd.history.History;
import io.arrowraft.pd.job.JobRegistry;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.pd.operator.OperatorProgress;
import io.arrowraft.pd.placement.PrimaryZones;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.StorePeers;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.state.NotLeaderException;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Accesses the leader's state on its event loop, for callers on other threads. */
public final class ClusterStatusReader implements ClusterStatus.Reader, ClusterRecords {
  private static final int LAGGING_MAX = 16;
  private static final Duration OPERATOR_HISTORY = Duration.ofHours(1);

  private final LeaderState leader;
  private final MemberCalls members;
  private final EventLoop loop;
  private final TimeSource time;

  /**
   * Creates a reader.
   *
   * @param loop event loop that owns {@code leader}
   */
  public ClusterStatusReader(
      LeaderState leader, MemberCalls members, EventLoop loop, TimeSource time) {
    this.leader = leader;
    this.members = members;
    this.loop = loop;
    this.time = time;
  }

  @Override
  public CompletableFuture<ClusterStatus> status(Executor executor) {
    return onLeader(this::copy).thenApplyAsync(Supplier::get, executor);
  }

  @Override
  public CompletableFuture<List<ClusterStatus.StoreEntry>> stores() {
    return onLeader(() -> stores(new RegionHealth(leader)));
  }

  @Override
  public CompletableFuture<List<MemberCalls.Health>> members() {
    return members.health();
  }

  @Override
  public CompletableFuture<List<History.Entry>> history(History.Kind kind) {
    return onLeader(() -> leader.events().history().read(kind));
  }

  @Override
  public CompletableFuture<Void> addHistory(List<History.Entry> entries) {
    return onLeader(
        () -> {
          entries.forEach(leader.events().history()::add);
          return null;
        });
  }

  @Override
  public CompletableFuture<Void> setPrimaryZones(List<PrimaryZones.Range> ranges) {
    return onLeader(
            () ->
                leader
                    .scheduling()
                    .settings()
                    .changePrimaryZones(ranges)
                    .map(leader.log()::propose))
        .thenCompose(
            proposed -> proposed.map(CompletableFuture::allOf).orElseGet(CompletableFuture::allOf));
  }

  @Override
  public CompletableFuture<Map<Long, String>> storeAddresses() {
    return CompletableFuture.supplyAsync(
        () ->
            leader.stores().all().stream()
                .filter(StoreStatus::isPresent)
                .collect(Collectors.toMap(StoreStatus::id, store -> store.meta().getAddress())),
        loop);
  }

  private <T> CompletableFuture<T> onLeader(Supplier<T> query) {
    return CompletableFuture.supplyAsync(
        () -> {
          if (!leader.serving()) {
            throw new NotLeaderException("This placement driver member is not the leader.");
          }
          return query.get();
        },
        loop);
  }

  /** Copies the state, and returns the rest of the work, which may run on any thread. */
  private Supplier<ClusterStatus> copy() {
    RegionHealth health = new RegionHealth(leader);
    List<ClusterStatus.StoreEntry> stores = stores(health);
    List<RegionInfo> regions = new ArrayList<>(leader.regions().all());
    List<HotRegion> reads = List.copyOf(leader.scheduling().flow().hot(false));
    List<HotRegion> writes = List.copyOf(leader.scheduling().flow().hot(true));
    List<OperatorProgress> running = leader.controller().progress();
    List<OperatorProgress> finished =
        leader.controller().endedSince(time.wallMillis() - OPERATOR_HISTORY.toMillis());
    ClusterStatus.Gc gc =
        new ClusterStatus.Gc(
            leader.gc().progress(),
            List.copyOf(leader.state().serviceSafePoints()),
            leader.gc().lagging(LAGGING_MAX));
    List<JobRegistry.Entry> jobs = leader.jobs().all();
    ScheduleConfig config = leader.config();
    return () ->
        new ClusterStatus(
            stores,
            regions.stream().map(health::current).toList(),
            reads,
            writes,
            running,
            finished,
            gc,
            jobs,
            config);
  }

  private List<ClusterStatus.StoreEntry> stores(RegionHealth health) {
    HotView flow = leader.scheduling().flow();
    return leader.scheduling().view().stores().stream()
        .filter(store -> store.status().isPresent())
        .map(
            store ->
                new ClusterStatus.StoreEntry(
                    store.status(),
                    StoreJson.stateName(store.status(), leader.config()),
                    !store.isDisconnected(),
                    store.isLowOnSpace(),
                    store.storePeers().regions(),
                    health.leadersOn(store.id(), leader.regions()),
                    store.storePeers().count(StorePeers.Kind.LEARNER),
                    flow.load(TrafficKind.READ, store.id()),
                    flow.load(TrafficKind.WRITE, store.id())))
        .toList();
  }
}
