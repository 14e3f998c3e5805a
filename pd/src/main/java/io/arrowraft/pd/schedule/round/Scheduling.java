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
import io.arrowraft.pd.settings.Settings;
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
  private static final int BEGUN_MAX = 16;

  private final StoreRegistry stores;
  private final Settings settings;
  private final TimeSource time;
  private final StoreLimiter limiter;
  private final HotRegionStatistics flow;
  private final OperatorController controller;
  private final CheckerPauses pauses;
  private final SplitTimes splits;
  private final DamageReports damage;
  private final StoreWatch storeWatch = new StoreWatch();
  private final Patrol patrol;
  private final SchedulerCatalog catalog;
  private final Scatterer scatterer = new Scatterer();
  private final RegionTree regions;
  private final Map<Long, Long> reportedMib = new HashMap<>();
  private final ClusterView.Sources sources;

  /**
   * Creates the scheduling components.
   *
   * @param peerIds allocates an id for a new peer, if one is available
   * @param random used to sample regions
   */
  public Scheduling(
      RegionTree regions,
      StoreRegistry stores,
      Settings settings,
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
    this.damage = new DamageReports(regions);
    this.pauses = new CheckerPauses(time);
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
            damage::isDamaged,
            peerIds,
            random);
  }

  public OperatorController controller() {
    return controller;
  }

  public Settings settings() {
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
    damage.reset();
    storeWatch.reset();
    reportedMib.clear();
    patrol.reset();
  }

  /** Processes an accepted region heartbeat. */
  public void heard(RegionInfo region, ReportOutcome.Accepted outcome) {
    flow.report(region);
    changed(region, outcome);
  }

  /** Processes region metadata from a heartbeat or a split report. */
  public void changed(RegionInfo region, ReportOutcome.Accepted outcome) {
    outcome.removed().forEach(flow::forget);
    patrol.heard(
        region, outcome.shapeChanged(), settings.config().get(ClusterSettings.MAX_REPLICAS));
  }

  /** Records that a region has just been split. */
  public void split(long regionId) {
    splits.split(regionId);
  }

  /** Processes a store heartbeat. */
  public void heard(StoreStats stats) {
    reportedMib.put(stats.getStoreId(), regions.storePeers(stats.getStoreId()).mib());
    flow.report(stats);
    damage.heard(stats);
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

  /** Chooses a placement for a region that spreads its group across the stores. */
  public Optional<Scatterer.Result> scatter(RegionInfo region, String group) {
    return scatterer.scatter(view(), region, group);
  }

  /** Runs one scheduling round, starting operators as far as the limits allow. */
  public void round() {
    controller.sweep();
    flow.sweep();
    storeWatch.look(stores.all(), settings.config());
    if (settings.config().get(ClusterSettings.HALT_SCHEDULING)) {
      return;
    }
    ClusterView view = view();
    patrol.run(view, controller);
    for (SchedulerCatalog.Entry entry : catalog.entries()) {
      if (entry.isDue(time.nanos())) {
        run(entry, view);
      }
    }
  }

  private void run(SchedulerCatalog.Entry entry, ClusterView view) {
    Operator.Kind kind = entry.scheduler().kind();
    int room = Math.min(BEGUN_MAX, view.config().limit(kind) - controller.count(kind));
    if (room <= 0) {
      return;
    }
    List<Operator> operators = entry.scheduler().propose(view, room);
    operators.forEach(controller::begin);
    entry.ran(!operators.isEmpty(), time.nanos());
  }

  /**
   * Returns the offline stores that are fully drained: no region lists a peer on them and, if still
   * connected, they report no regions themselves.
   */
  public List<Long> emptied() {
    List<StoreStatus> all = stores.all();
    TreeSet<Long> emptied = new TreeSet<>();
    if (all.stream().allMatch(store -> store.isUp() || !store.isPresent())) {
      return List.of();
    }
    for (StoreView store : new ClusterView(sources, all).stores()) {
      StoreStats stats = store.status().stats();
      boolean saysSo =
          store.isDisconnected()
              || (stats.getStoreId() == store.id() && stats.getRegionCount() == 0);
      if (store.isOffline()
          && saysSo
          && store.regions() == 0
          && store.storePeers().regions() == 0) {
        emptied.add(store.id());
      }
    }
    return emptied.isEmpty() || !regions.isComplete() ? List.of() : List.copyOf(emptied);
  }

  private boolean isAlive(long storeId) {
    return stores
        .status(storeId)
        .filter(store -> store.heardWithin(settings.config().disconnectedAfter()))
        .filter(StoreStatus::isPresent)
        .isPresent();
  }
}
