package io.arrowraft.pd.service;

import io.arrowraft.pd.gc.GarbageCollection;
import io.arrowraft.pd.keyspace.Keyspaces;
import io.arrowraft.pd.operator.OperatorController;
import io.arrowraft.pd.quota.QuotaLog;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionRecorder;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.pd.schedule.balance.Scatterer;
import io.arrowraft.pd.schedule.round.Scheduling;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.settings.Settings;
import io.arrowraft.pd.state.IdPool;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateLog;
import io.arrowraft.pd.store.StoreRegistry;
import io.arrowraft.pd.tso.TimestampService;
import io.arrowraft.runtime.TimeSource;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * State of the leader that requests work on.
 *
 * @param state replicated
 * @param log changes the replicated state
 * @param regions rebuilt from reports after each change of leadership, as are stores, board and
 *     lines
 */
public record LeaderState(
    PdState state,
    StateLog log,
    TimestampService timestamps,
    IdPool ids,
    RegionTree regions,
    RegionRecorder recorder,
    StoreRegistry stores,
    Scheduling scheduling,
    GarbageCollection gc,
    HeartbeatStreams heartbeatStreams,
    Keyspaces keyspaces) {

  /**
   * What a member works on that has heard nothing yet.
   *
   * @param random for picking regions
   */
  public static LeaderState of(
      PdState state,
      StateLog replicated,
      TimestampService timestamps,
      IdPool ids,
      Settings settings,
      TimeSource time,
      RandomGenerator random) {
    StateLog log = new QuotaLog(replicated, state, settings);
    RegionTree regions = new RegionTree();
    StoreRegistry stores = new StoreRegistry(state, time);
    return new LeaderState(
        state,
        log,
        timestamps,
        ids,
        regions,
        new RegionRecorder(log),
        stores,
        new Scheduling(regions, stores, settings, ids::tryNext, time, random),
        new GarbageCollection(state, log, settings, time, () -> timestamps.next(1)),
        new HeartbeatStreams(),
        new Keyspaces(state, log, time));
  }

  /** The effective cluster settings. */
  public ScheduleConfig config() {
    return scheduling.settings().config();
  }

  /** The operators that run. */
  public OperatorController controller() {
    return scheduling.controller();
  }

  /**
   * Whether requests may be carried out: this member leads, and has taken over from whoever led
   * before.
   */
  public boolean serving() {
    return log.leads() && timestamps.serving();
  }

  /** One round of scheduling, and the orders that are due. */
  public void scheduleOnce() {
    gc.round();
    scheduling.round();
    for (long store : scheduling.emptied()) {
      StoreLife.bury(this, store);
    }
    controller().overdue().forEach(this::advance);
  }

  /**
   * Spreads a region against the others of its group.
   *
   * @return whether it is, or will be, where it should be
   */
  public boolean scatter(RegionInfo region, String group) {
    Optional<Scatterer.Result> result = scheduling.scatter(region, group);
    if (result.isEmpty()) {
      return false;
    }
    if (result.get().isInPlace()) {
      controller().recordDone(result.get().operator());
      return true;
    }
    boolean begun = controller().begin(result.get().operator());
    advance(region.id());
    return begun;
  }

  /** Sends the region's leader what the running operator wants of it next. */
  public void advance(long regionId) {
    regions
        .find(regionId)
        .ifPresent(
            region ->
                controller()
                    .advance(region)
                    .ifPresent(
                        order ->
                            heartbeatStreams.send(region.leaderStore(), order, state.clusterId())));
  }
}
