package io.arrowraft.pd.schedule.round;

import io.arrowraft.pd.flow.HotRegionStatistics;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.operator.OperatorController;
import io.arrowraft.pd.operator.StoreLimiter;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.pd.region.ReportOutcome;
import io.arrowraft.pd.schedule.CheckerPauses;
import io.arrowraft.pd.schedule.ClusterView;
import io.arrowraft.pd.schedule.StoreView;
import io.arrowraft.pd.schedule.balance.Scatterer;
import io.arrowraft.pd.schedule.check.MergeChecker;
import io.arrowraft.pd.schedule.check.RuleChecker;
import io.arrowraft.pd.schedule.check.SplitChecker;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.store.StoreRegistry;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.pdpb.StoreStats;
import io.arrowraft.runtime.TimeSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The entry point for scheduling: decides where replicas and leaders belong, and runs the operators
 * that move them.
 */
public final class Scheduling {
  /** Maximum number of operators that one scheduler may start per round. */
  private static final int STARTED_PER_ROUND_MAX = 16;

  private final StoreRegistry stores;
  private final EffectiveSettings settings;
  private final TimeSource time;
  private final StoreLimiter limiter;
  private final HotRegionStatistics flow;
  private final OperatorController controller;
  private final CheckerPauses pauses;
  private final SplitTimes splits;
  private final CorruptReplicaReports corruption;
  private final StoreStability stability;
  private final Patrol patrol;
  private final SchedulerCatalog catalog;
  private final Scatterer scatterer = new Scatterer();
  private final RegionTree regions;
  private final Map<Long, Long> reportedMib = new HashMap<>();
  private final ClusterView.Sources sources;
  private boolean suspended;

  /**
   * Creates the scheduling components.
   *
   * @param peerIds allocates an id for a new peer, if one is available
   * @param random used to sample regions
   */
  public Scheduling(
      RegionTree regions,
      StoreRegistry stores,
      EffectiveSettings settings,
      Supplier<OptionalLong> peerIds,
      TimeSource time,
      RandomGenerator random) {
    this.regions = regions;
    this.stores = stores;
    this.settings = settings;
    this.time = time;
    this.limiter = new StoreLimiter(time, settings::storeLimit);
    this.flow =
        new HotRegionStatistics(
            time, () -> settings.config().get(ClusterSettings.HOT_REGION_CACHE_HITS_THRESHOLD));
    this.controller = new OperatorController(time, regions, limiter, this::isAlive);
    this.corruption = new CorruptReplicaReports(regions);
    this.pauses = new CheckerPauses(time);
    this.stability = new StoreStability(settings, time);
    this.splits =
        new SplitTimes(time, () -> settings.config().get(ClusterSettings.SPLIT_MERGE_INTERVAL));
    this.patrol =
        new Patrol(
            List.of(
                new SplitChecker(), new RuleChecker(), new MergeChecker(pauses, splits::isRecent)));
    this.catalog = new SchedulerCatalog(settings, time);
    this.sources =
        new ClusterView.Sources(
            regions,
            settings,
            controller,
            limiter,
            flow,
            store -> reportedMib.getOrDefault(store, regions.storePeers(store).mib()),
            corruption::isCorrupt,
            stability::isStable,
            peerIds,
            random);
  }

  public OperatorController controller() {
    return controller;
  }

  public EffectiveSettings settings() {
    return settings;
  }

  /** Returns the checker pauses, which are not preserved across a leader change. */
  public CheckerPauses pauses() {
    return pauses;
  }

  /** Returns the traffic statistics. */
  public HotRegionStatistics flow() {
    return flow;
  }

  public SchedulerCatalog schedulers() {
    return catalog;
  }

  /** Resets the in-memory state when this member becomes leader. */
  public void reset() {
    controller.reset();
    flow.reset();
    splits.reset();
    corruption.reset();
    reportedMib.clear();
    patrol.reset();
  }

  /** Processes an accepted region heartbeat. */
  public void onHeartbeat(RegionInfo region, ReportOutcome.Accepted outcome) {
    flow.report(region);
    long before = outcome.previous().map(RegionInfo::leaderStore).orElse(0L);
    if (before != 0 && before != region.leaderStore() && !controller.isBusy(region.id())) {
      stability.failed(before);
    }
    changed(region, outcome);
  }

  /** Processes region metadata from a heartbeat or a split report. */
  public void changed(RegionInfo region, ReportOutcome.Accepted outcome) {
    outcome.removed().forEach(flow::forget);
    patrol.onRegionReport(
        region, outcome.shapeChanged(), settings.config().get(ClusterSettings.MAX_REPLICAS));
  }

  /** Records that a region has just been split. */
  public void split(long regionId) {
    splits.split(regionId);
  }

  /** Processes a store heartbeat. */
  public void onHeartbeat(StoreStats stats) {
    reportedMib.put(stats.getStoreId(), regions.storePeers(stats.getStoreId()).mib());
    flow.report(stats);
    corruption.onStoreHeartbeat(stats);
    stats.getDamagedRegionsIdList().forEach(patrol::suspect);
  }

  /** Returns a view of the current cluster state for schedulers. */
  public ClusterView view() {
    ClusterView view = new ClusterView(sources, stores.all());
    for (SchedulerCatalog.Entry entry : catalog.entries()) {
      view.barFromLeading(entry.scheduler().barredFromLeading(view));
      view.letKeepLeaders(entry.scheduler().keepingLeaders(view));
    }
    return view;
  }

  /**
   * Chooses stores for a region's peers and leader so that the regions of the named scatter group
   * are spread evenly.
   */
  public Optional<Scatterer.Result> scatter(RegionInfo region, String group) {
    return scatterer.scatter(view(), region, group);
  }

  /** Cancels all operators, and runs no checkers or schedulers until {@link #resume} is called. */
  public void suspend(String reason) {
    suspended = true;
    controller.running().forEach(operator -> controller.cancel(operator.regionId(), reason));
  }

  public void resume() {
    suspended = false;
  }

  /** Runs one scheduling round, starting operators as far as the limits allow. */
  public void round() {
    controller.sweep();
    flow.sweep();
    if (suspended || settings.config().get(ClusterSettings.HALT_SCHEDULING)) {
      return;
    }
    ClusterView view = view();
    view.stores().stream()
        .filter(StoreView::isDisconnected)
        .forEach(store -> stability.failed(store.id()));
    patrol.run(view, controller);
    for (SchedulerCatalog.Entry entry : catalog.entries()) {
      if (entry.isDue(time.nanos())) {
        run(entry, view);
      }
    }
  }

  private void run(SchedulerCatalog.Entry entry, ClusterView view) {
    Operator.Kind kind = entry.scheduler().kind();
    int maxOperators =
        Math.min(STARTED_PER_ROUND_MAX, view.config().limit(kind) - controller.count(kind));
    if (maxOperators <= 0) {
      return;
    }
    List<Operator> operators = entry.scheduler().propose(view, maxOperators);
    operators.forEach(controller::begin);
    entry.ran(!operators.isEmpty(), time.nanos());
  }

  /**
   * Returns the offline stores that are fully drained: no region lists a peer on them and, if still
   * connected, they report no regions themselves.
   */
  public List<Long> drainedStores() {
    List<StoreStatus> all = stores.all();
    TreeSet<Long> drainedStores = new TreeSet<>();
    if (all.stream().allMatch(store -> store.isUp() || !store.isPresent())) {
      return List.of();
    }
    for (StoreView store : new ClusterView(sources, all).stores()) {
      StoreStats stats = store.status().stats();
      boolean confirmed =
          store.isDisconnected()
              || (stats.getStoreId() == store.id() && stats.getRegionCount() == 0);
      if (store.isOffline()
          && confirmed
          && store.regions() == 0
          && store.storePeers().regions() == 0) {
        drainedStores.add(store.id());
      }
    }
    return drainedStores.isEmpty() || !regions.isComplete()
        ? List.of()
        : List.copyOf(drainedStores);
  }

  private boolean isAlive(long storeId) {
    return stores
        .status(storeId)
        .filter(store -> store.seenWithin(settings.config().disconnectedAfter()))
        .filter(StoreStatus::isPresent)
        .isPresent();
  }
}
