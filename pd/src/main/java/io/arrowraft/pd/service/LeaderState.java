package io.arrowraft.pd.service;

import io.arrowraft.pd.gc.GarbageCollection;
import io.arrowraft.pd.history.EventRecorder;
import io.arrowraft.pd.job.JobRegistry;
import io.arrowraft.pd.keyspace.Keyspaces;
import io.arrowraft.pd.operator.OperatorController;
import io.arrowraft.pd.quota.QuotaLog;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionRecorder;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.pd.region.ReportOutcome;
import io.arrowraft.pd.schedule.balance.Scatterer;
import io.arrowraft.pd.schedule.round.Scheduling;
import io.arrowraft.pd.schema.SchemaLeaseRegistry;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.state.IdPool;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateLog;
import io.arrowraft.pd.store.StoreRegistry;
import io.arrowraft.pd.tso.TimestampService;
import io.arrowraft.runtime.TimeSource;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The components of the placement driver leader that request handlers operate on.
 *
 * @param state the replicated state
 * @param log accepts proposals that change the replicated state
 * @param regions the region tree, which is rebuilt from heartbeats after each leader change, as are
 *     store statuses, operators and heartbeat streams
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
    Keyspaces keyspaces,
    SchemaLeaseRegistry schemaLeases,
    JobRegistry jobs,
    EventRecorder events) {

  /**
   * Creates the initial state, before any heartbeat has been received.
   *
   * @param random used to sample regions
   */
  public static LeaderState of(
      PdState state,
      StateLog replicated,
      TimestampService timestamps,
      IdPool ids,
      EffectiveSettings settings,
      TimeSource time,
      RandomGenerator random) {
    EventRecorder events = new EventRecorder(state, replicated, time);
    StateLog log = new QuotaLog(events.observing(replicated), state, settings);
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
        new GarbageCollection(state, log, settings, time, () -> timestamps.next(1), regions::size),
        new HeartbeatStreams(),
        new Keyspaces(state, log, time),
        new SchemaLeaseRegistry(SchemaLeaseRegistry.TABLES_MAX),
        new JobRegistry(time),
        events);
  }

  /** The effective cluster settings. */
  public ScheduleConfig config() {
    return scheduling.settings().config();
  }

  /** Returns the operator controller. */
  public OperatorController controller() {
    return scheduling.controller();
  }

  /**
   * Returns whether requests may be served: this member is the leader and has finished taking over
   * from its predecessor.
   */
  public boolean serving() {
    return log.leads() && timestamps.serving();
  }

  /**
   * Runs one round of garbage collection and scheduling, and sends the operator commands that are
   * due.
   */
  public void scheduleOnce() {
    gc.round();
    events.round(stores.all(), config());
    scheduling.round();
    for (long store : scheduling.drainedStores()) {
      StoreLifecycle.markTombstone(this, store);
    }
    controller().overdue().forEach(this::advance);
  }

  /**
   * Scatters a region relative to the other regions of its group.
   *
   * @return whether the region is already in place or an operator was started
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

  /** Applies a region heartbeat, and sends the next command of the region's operator. */
  public ReportOutcome onHeartbeat(RegionInfo region) {
    ReportOutcome outcome = regions.report(region);
    if (outcome instanceof ReportOutcome.Accepted accepted) {
      recorder.record(region.meta(), accepted);
      accepted
          .previous()
          .ifPresent(before -> events.compare(before, region, () -> runningOperator(region.id())));
      scheduling.onHeartbeat(region, accepted);
      advance(region.id());
    }
    return outcome;
  }

  private Optional<String> runningOperator(long regionId) {
    return controller()
        .progress(regionId)
        .filter(progress -> controller().isBusy(regionId))
        .map(progress -> progress.operator().description());
  }

  /** Sends the next command of the region's running operator to the region leader. */
  public void advance(long regionId) {
    regions
        .find(regionId)
        .ifPresent(
            region ->
                controller()
                    .advance(region)
                    .ifPresent(
                        command ->
                            heartbeatStreams.send(
                                region.leaderStore(), command, state.clusterId())));
  }
}
