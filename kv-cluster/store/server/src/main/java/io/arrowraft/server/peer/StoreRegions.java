package io.arrowraft.server.peer;

import io.arrowraft.config.Configuration;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.RaftGroupConfig;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.log.LogWrite;
import io.arrowraft.raft.transport.PeerTransport;
import io.arrowraft.raft.transport.RaftReceiver;
import io.arrowraft.raft.transport.UnreachablePeerListener;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.LoopFactory;
import io.arrowraft.runtime.OwnedLoop;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.server.columnar.ChunkFiles;
import io.arrowraft.server.consistency.ConsistencyReport;
import io.arrowraft.server.consistency.ReplicaHash;
import io.arrowraft.server.flow.MemoryReservation;
import io.arrowraft.server.heartbeat.StoreStatistics;
import io.arrowraft.server.region.ReadGuard;
import io.arrowraft.server.region.RegionObservers;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.UnavailableReplica;
import io.arrowraft.server.replica.StoreMeters;
import io.arrowraft.server.settings.ThreadSettings;
import io.arrowraft.server.snapshot.SnapshotBudget;
import io.arrowraft.server.snapshot.SnapshotInstaller;
import io.arrowraft.server.state.LocalSafePoint;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.Engine;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages all replicas of a store and connects them to their event loops, logs, other stores and
 * the placement driver.
 */
public final class StoreRegions {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRegions.class);

  private final PeerContext context;
  private final EventLoop controlLoop;
  private final LogStore logs;
  private final LogLatencyMonitor logMonitor;
  final RegionFeatures features;
  private final RegionControl control;
  private final PeerGroups groups;
  private final Housekeeping housekeeping;
  private final DiskFaultLeaderEviction diskHealth;
  private final LocalRegions local;
  private final ReplicaRecovery recovery;

  /**
   * Sizes of the thread pools shared by a store's regions.
   *
   * @param regionLoops number of event loops that run Raft and dispatch requests
   * @param applyLoops number of event loops that write to the data engine
   * @param workers number of workers for scans and hashing
   */
  public record Threads(int regionLoops, int applyLoops, int workers) {

    public Threads {
      if (regionLoops < 1 || applyLoops < 1 || workers < 1) {
        throw new IllegalArgumentException(
            "Thread counts must be positive: " + regionLoops + ", " + applyLoops + ", " + workers);
      }
    }

    public static Threads from(Configuration settings) {
      return new Threads(
          settings.get(ThreadSettings.RAFT_THREADS),
          settings.get(ThreadSettings.APPLY_THREADS),
          settings.get(ThreadSettings.WORKER_THREADS));
    }
  }

  /**
   * A store's storage components.
   *
   * @param data the data engine
   * @param logs the Raft logs of all regions
   * @param chunks the column chunks, which are derived from the data
   */
  public record Storage(Engine data, LogStore logs, ChunkFiles chunks) {}

  /**
   * External dependencies of a store's regions.
   *
   * @param transport creates the transport to other stores, given the callback for undeliverable
   *     messages
   * @param others sends requests to replicas on other stores
   * @param snapshotMemory opens a memory reservation for an outgoing snapshot, or returns empty if
   *     memory is not tracked; not called before startup
   * @param readGuard consulted before a replica read is allowed in a region led by this store
   */
  public record Links(
      PdClient pd,
      Function<UnreachablePeerListener, PeerTransport> transport,
      OtherReplicas others,
      Supplier<Optional<MemoryReservation>> snapshotMemory,
      ReadGuard readGuard) {}

  public StoreRegions(
      Environment environment,
      long storeId,
      Threads threads,
      RegionConfig config,
      RaftGroupConfig raft,
      Storage storage,
      Links links) {
    LoopFactory loops = environment.loops();
    this.logMonitor =
        new LogLatencyMonitor(
            storage.logs(), environment.time(), config.supervision().logSyncSlow());
    this.logs = logMonitor;
    this.controlLoop = new OwnedLoop(loops.newLoop("store-control"), this::onControlFailure);
    WorkerPool workers = loops.newPool("store-worker", threads.workers(), 256);
    RegionDirectory directory = new RegionDirectory();
    this.context =
        new PeerContext(
            environment,
            storeId,
            new AtomicReference<>(config),
            storage.data(),
            new RegionObservers(),
            links.pd(),
            named(loops, "region", threads.regionLoops()),
            named(loops, "apply", threads.applyLoops()),
            workers,
            new StoreMeters(environment.meters()),
            new StoreTraffic(),
            links.readGuard(),
            new CorruptReplicas(directory, storage.data(), environment.meters()),
            LocalSafePoint.of(storage.data()),
            directory);
    this.features = RegionFeatures.of(context, controlLoop, logs, links);
    this.control =
        new RegionControl(
            context,
            controlLoop,
            features,
            unknown -> new PeerGroups(context, features, unknown, raft, logs, links.transport()));
    this.groups = control.groups();
    Gauge.builder(
            "arrowraft_store_awake_replicas", groups.hibernation(), HibernatingPeers::awakeCount)
        .description("Replicas that are not hibernating")
        .register(environment.meters());
    this.diskHealth = new DiskFaultLeaderEviction(context, logMonitor);
    this.housekeeping = new Housekeeping(context, features, groups, diskHealth);
    this.local = new LocalRegions(context, features.splits());
    this.recovery = new ReplicaRecovery(context, controlLoop, control, features.ranges(), logs);
  }

  private void onControlFailure(RuntimeException failure) {
    control.failed().onControlFailure(failure);
  }

  /**
   * Returns the replicas that are not applying their log, ordered by region id. May be called from
   * any thread.
   */
  public List<UnavailableReplica> unavailable() {
    return control.failed().unavailable();
  }

  private static List<EventLoop> named(LoopFactory loops, String name, int count) {
    List<EventLoop> made = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      made.add(loops.newLoop(name + "-" + i));
    }
    return made;
  }

  /**
   * Returns the interface through which services access regions. Before {@link #start}, it has no
   * regions, but observers can already register.
   */
  public RegionStore regions() {
    return local;
  }

  /** Returns the handler for the placement driver's unsafe recovery requests. */
  public ReplicaRecovery recovery() {
    return recovery;
  }

  /** Returns the receiver for Raft messages from other stores. */
  public RaftReceiver receiver() {
    return groups;
  }

  /**
   * Completes any operations interrupted by a crash and starts the replicas stored in the engine.
   */
  public CompletableFuture<Void> start() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    context
        .workers()
        .execute(
            Async.completing(
                done,
                () -> {
                  List<CompletableFuture<Void>> logsRemoved = new ArrayList<>();
                  List<RegionState> recovered = recoverInterrupted(logsRemoved);
                  // Wait for log deletion, so that a new replica cannot pick up the log of a
                  // destroyed one.
                  CompletableFuture.allOf(logsRemoved.toArray(new CompletableFuture<?>[0]))
                      .thenRun(
                          () ->
                              controlLoop.execute(
                                  Async.completing(done, () -> recover(recovered, done))));
                }));
    return done;
  }

  private void recover(List<RegionState> states, CompletableFuture<Void> done) {
    states.forEach(control::recover);
    control.recoveryDone();
    groups.start();
    housekeeping.start(controlLoop);
    done.complete(null);
  }

  /**
   * Recovers from snapshot installations and replica removals that a crash interrupted, discards
   * corrupt SST files, and returns the regions that have data.
   */
  private List<RegionState> recoverInterrupted(List<CompletableFuture<Void>> logsRemoved) {
    Engine engine = context.engine();
    Map<Long, RegionState> states = new LinkedHashMap<>();
    for (RegionState state : RegionRecords.allRegionStates(engine)) {
      states.put(state.getRegion().getId(), state);
    }
    context.corruptReplicas().discardTables(states.values());
    SnapshotInstaller installer = new SnapshotInstaller(engine);
    installer.discardUndeclared(states);
    List<RegionState> recovered = new ArrayList<>();
    for (RegionState state : states.values()) {
      switch (state.getPhase()) {
        case NORMAL, MERGING -> recovered.add(state);
        case APPLYING -> {
          finish(installer, state);
          recovered.add(SnapshotInstaller.installed(state));
        }
        case TOMBSTONE -> removeLog(state.getRegion(), logsRemoved);
        case UNSPECIFIED, UNRECOGNIZED ->
            io.arrowraft.runtime.Invariant.check(
                false, "region in an unknown phase", "region", state.getRegion().getId());
      }
    }
    return recovered;
  }

  /**
   * Finishes installing a snapshot. If the staged data is unreadable, the replica has no data and
   * is marked for replacement.
   */
  private void finish(SnapshotInstaller installer, RegionState applying) {
    long regionId = applying.getRegion().getId();
    if (context.corruptReplicas().loadMarker(regionId, applying.getPeerId())) {
      return;
    }
    try {
      installer.finish(applying);
    } catch (CorruptDataException unreadable) {
      if (!CorruptReplicas.isOfOneReplica(unreadable)) {
        throw unreadable;
      }
      context
          .corruptReplicas()
          .markCorrupt(regionId, applying.getPeerId(), unreadable.getMessage());
    }
  }

  /**
   * Deletes any log left behind by a crash between writing a replica's tombstone and deleting its
   * log.
   */
  private void removeLog(Region region, List<CompletableFuture<Void>> removed) {
    if (hasLog(region.getId())) {
      CompletableFuture<Void> durable = new CompletableFuture<>();
      removed.add(durable);
      logs.submit(
          new LogWrite(
              region.getId(),
              GroupLogState.EMPTY,
              List.of(),
              0,
              0,
              true,
              true,
              () -> durable.complete(null)));
    }
  }

  private boolean hasLog(long regionId) {
    try {
      return logs.load(regionId).isPresent();
    } catch (CorruptDataException unreadable) {
      LOG.atWarn()
          .addKeyValue("region", regionId)
          .setCause(unreadable)
          .log("Cannot read the Raft log of a removed region; deleting it");
      return true;
    }
  }

  /** Returns the current configuration. */
  public RegionConfig config() {
    return context.config();
  }

  /** Updates the region split thresholds. Other settings take effect after a restart. */
  public void reconfigure(RegionConfig changed) {
    context.configs().set(changed);
  }

  /**
   * Updates the disk space available for new data; 0 means that new data is rejected. May be called
   * from any thread.
   */
  public void observeFreeSpace(long bytes) {
    features.snapshotBudget().observeFreeSpace(bytes);
    diskHealth.setFull(bytes == 0);
  }

  /** Returns the resource budget shared by all snapshots of this store. */
  public SnapshotBudget snapshots() {
    return features.snapshotBudget();
  }

  /**
   * Starts merging a region led by this store into its neighbor.
   *
   * @param target the target region, at the epoch known to the caller
   * @return the reason for rejection, or empty if the merge has started; it then either completes
   *     or is rolled back
   */
  public CompletableFuture<Optional<String>> merge(long regionId, Region target) {
    return features.merges().requestMerge(regionId, target);
  }

  /** Opens the region heartbeat stream to the placement driver. */
  public void openHeartbeatStream() {
    features.heartbeater().open(context.pd());
  }

  /**
   * Sends heartbeats for one of {@code parts} groups of the regions led by this store. Cycling
   * through the groups spreads the heartbeats over time.
   */
  public void reportPart(int part, int parts) {
    features.heartbeater().reportPart(part, parts);
  }

  /**
   * Returns whether this store has a record that a region was merged into another, either in the
   * source's tombstone or in the target's merge history. May be called from any thread.
   */
  public CompletableFuture<Boolean> hasMerged(long regionId) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    controlLoop.execute(() -> result.complete(features.merges().hasMerged(regionId)));
    return result;
  }

  /**
   * Returns the hash that the local replica computed for a consistency check. May be called from
   * any thread.
   */
  public ReplicaHash hashAt(long regionId, long peerId, long index) {
    return features.checks().hashAt(regionId, peerId, index);
  }

  /**
   * Transfers the leadership of a region from this store to another voter. May be called from any
   * thread.
   *
   * @return whether the transfer has started
   */
  public CompletableFuture<Boolean> transferLeader(long regionId, long successor) {
    return TransferLeadership.request(context.directory(), regionId, successor);
  }

  /**
   * Compares the replicas of a region led by this store, and removes any that differ from the
   * majority. May be called from any thread.
   *
   * @return the report; fails with {@link io.arrowraft.server.region.RegionErrorException} if this
   *     store does not lead the region
   */
  public CompletableFuture<ConsistencyReport> checkConsistency(long regionId) {
    return features.checks().check(regionId);
  }

  /** Returns the number of replicas that are not hibernating. May be called from any thread. */
  public int awakeReplicas() {
    return groups.hibernation().awakeCount();
  }

  /** Returns the store's statistics since the previous call. May be called from any thread. */
  public StoreStatistics takeStatistics() {
    StoreTraffic.Report traffic = context.traffic().take();
    LogLatencyMonitor.Latency latency = logMonitor.take();
    return new StoreStatistics(
        traffic.total(),
        traffic.hot(),
        context.meters().takeBusy(),
        latency.writes(),
        latency.slow(),
        latency.stalled(),
        diskHealth.isFull(),
        features.snapshotBudget().sending(),
        context.corruptReplicas().regions());
  }

  /**
   * Transfers the leadership of every region that another replica can take over, so that {@link
   * #stop} does not interrupt clients.
   *
   * @return a future that completes when the transfers finish or the timeout expires
   */
  public CompletableFuture<Void> leave(Duration timeout) {
    return new LeaderDrain(
            context.directory(),
            context.storeId(),
            controlLoop,
            context.environment().time(),
            timeout)
        .begin();
  }

  /** Stops all replicas. The future completes when they have no pending work in the data engine. */
  public CompletableFuture<Void> stop() {
    features.heartbeater().close();
    housekeeping.stop();
    return control
        .stop()
        .whenComplete(
            (none, failure) -> {
              groups.stop();
              context
                  .regionLoops()
                  .forEach(loop -> loop.execute(() -> groups.closeSnapshots(loop)));
            });
  }
}
