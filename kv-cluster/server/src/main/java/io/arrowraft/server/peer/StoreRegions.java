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
import io.arrowraft.raft.transport.StoreUnreachable;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.LoopFactory;
import io.arrowraft.runtime.OwnedLoop;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.server.columnar.ChunkFiles;
import io.arrowraft.server.columnar.MemoryChunkFiles;
import io.arrowraft.server.consistency.ConsistencyReport;
import io.arrowraft.server.consistency.ReplicaHash;
import io.arrowraft.server.flow.MemoryClaim;
import io.arrowraft.server.heartbeat.StoreStatistics;
import io.arrowraft.server.region.ReadGuard;
import io.arrowraft.server.region.RegionObservers;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.UnavailableReplica;
import io.arrowraft.server.replica.StoreMeters;
import io.arrowraft.server.settings.ThreadSettings;
import io.arrowraft.server.snapshot.SnapshotBudget;
import io.arrowraft.server.snapshot.SnapshotInstaller;
import io.arrowraft.server.state.HeldSafePoint;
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
 * All replicas of one store, wired to their loops, their logs, other stores and the placement
 * driver.
 */
public final class StoreRegions {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRegions.class);

  private final PeerContext context;
  private final EventLoop controlLoop;
  private final LogStore logs;
  private final LogWatch logWatch;
  final Features features;
  private final RegionControl control;
  private final PeerGroups groups;
  private final Housekeeping housekeeping;
  private final UnfitToLead unfit;
  private final LocalRegions local;

  /**
   * How many threads a store's regions share.
   *
   * @param regionLoops loops that run Raft and dispatch
   * @param applyLoops loops that write to the data engine
   * @param workers tasks that scan or hash at a time
   */
  public record Threads(int regionLoops, int applyLoops, int workers) {

    public Threads {
      if (regionLoops < 1 || applyLoops < 1 || workers < 1) {
        throw new IllegalArgumentException(
            "a store needs threads: " + regionLoops + ", " + applyLoops + ", " + workers);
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
   * Where a store's data is.
   *
   * @param data the data engine
   * @param logs the Raft logs of all regions
   * @param chunks the column chunks, which are derived from the data
   */
  public record Storage(Engine data, LogStore logs, ChunkFiles chunks) {
    /** Storage whose column chunks do not survive a restart. */
    public Storage(Engine data, LogStore logs) {
      this(data, logs, new MemoryChunkFiles());
    }
  }

  /**
   * The ways out of a store's regions.
   *
   * @param transport makes the way to other stores, given whom to tell of lost messages
   * @param others asks the replicas of other stores
   * @param snapshotMemory opens a claim for a snapshot that is sent; empty if nobody counts memory.
   *     Not asked before the start
   * @param readGuard asked before other replicas of regions led here are read
   */
  public record Links(
      PdClient pd,
      Function<StoreUnreachable, PeerTransport> transport,
      OtherReplicas others,
      Supplier<Optional<MemoryClaim>> snapshotMemory,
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
    this.logWatch =
        new LogWatch(storage.logs(), environment.time(), config.supervision().logSyncSlow());
    this.logs = logWatch;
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
            new DamagedReplicas(directory, storage.data(), environment.meters()),
            HeldSafePoint.of(storage.data()),
            directory);
    this.features = Features.of(context, controlLoop, logs, links);
    this.control =
        new RegionControl(
            context,
            controlLoop,
            features,
            unknown -> new PeerGroups(context, features, unknown, raft, logs, links.transport()));
    this.groups = control.groups();
    Gauge.builder("arrowraft_store_awake_replicas", groups.rests(), HibernatingPeers::awakeCount)
        .description("Replicas that are not asleep")
        .register(environment.meters());
    this.unfit = new UnfitToLead(context, logWatch);
    this.housekeeping = new Housekeeping(context, features, groups, unfit);
    this.local = new LocalRegions(context, features.splits());
  }

  private void onControlFailure(RuntimeException failure) {
    control.failed().onControlFailure(failure);
  }

  /** Returns the replicas that do not apply their log, ordered by region id. Any thread. */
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

  /** The seam for services. Before the start it finds no region, and observers may register. */
  public RegionStore regions() {
    return local;
  }

  /** Where messages of other stores go. */
  public RaftReceiver receiver() {
    return groups;
  }

  /** Starts the replicas that the engine knows, finishing what a crash has left half done. */
  public CompletableFuture<Void> start() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    context
        .workers()
        .execute(
            Async.completing(
                done,
                () -> {
                  List<CompletableFuture<Void>> logsRemoved = new ArrayList<>();
                  List<RegionState> recovered = finishHalfDone(logsRemoved);
                  // A new replica must not find the log of one that is gone.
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

  /** What the crash tables ask for at start; returns the regions with data. */
  private List<RegionState> finishHalfDone(List<CompletableFuture<Void>> logsRemoved) {
    Engine engine = context.engine();
    Map<Long, RegionState> states = new LinkedHashMap<>();
    for (RegionState state : RegionRecords.allRegionStates(engine)) {
      states.put(state.getRegion().getId(), state);
    }
    context.damaged().discardTables(states.values());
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

  /** Unless what was staged cannot be read: then the replica has nothing, and is replaced. */
  private void finish(SnapshotInstaller installer, RegionState applying) {
    long regionId = applying.getRegion().getId();
    if (context.damaged().recall(regionId, applying.getPeerId())) {
      return;
    }
    try {
      installer.finish(applying);
    } catch (CorruptDataException unreadable) {
      if (!DamagedReplicas.isOfOneReplica(unreadable)) {
        throw unreadable;
      }
      context.damaged().note(regionId, applying.getPeerId(), unreadable.getMessage());
    }
  }

  /** The tombstone was durable before its log was to go. */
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
          .log("log of a region that has left cannot be read");
      return true;
    }
  }

  /** The configuration that holds now. */
  public RegionConfig config() {
    return context.config();
  }

  /** Changes the sizes at which regions split; other settings hold from the next start. */
  public void reconfigure(RegionConfig changed) {
    context.configs().set(changed);
  }

  /** Takes note of how many bytes new data may still take up here; 0: it is refused. Any thread. */
  public void observeRoom(long bytes) {
    features.snapshotBudget().observeRoom(bytes);
    unfit.setFull(bytes == 0);
  }

  /** What all snapshots of this store share. */
  public SnapshotBudget snapshots() {
    return features.snapshotBudget();
  }

  /**
   * Makes a region that is led here a part of its neighbour.
   *
   * @param target as the caller knows it
   * @return why not; empty if the merge has begun, which ends it or is rolled back
   */
  public CompletableFuture<Optional<String>> merge(long regionId, Region target) {
    return features.merges().order(regionId, target);
  }

  /** Opens the line to the placement driver, on which every region led here is reported. */
  public void openPlacementLine() {
    features.heartbeater().open(context.pd());
  }

  /**
   * Reports the regions led here whose turn it is: each has one in every {@code parts}, so that the
   * reports of many regions do not come at once.
   */
  public void reportPart(int part, int parts) {
    features.heartbeater().reportPart(part, parts);
  }

  /**
   * Whether a region is known here to have become part of another one: by the end of its replica
   * here, or by the region that it is part of. Any thread.
   */
  public CompletableFuture<Boolean> hasMerged(long regionId) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    controlLoop.execute(() -> answer.complete(features.merges().hasMerged(regionId)));
    return answer;
  }

  /** The hash that the replica here has computed for a consistency check. Any thread. */
  public ReplicaHash hashAt(long regionId, long peerId, long index) {
    return features.checks().hashAt(regionId, peerId, index);
  }

  /**
   * Hands a region that is led here over to another of its voters. Any thread.
   *
   * @return whether that has begun
   */
  public CompletableFuture<Boolean> handOver(long regionId, long successor) {
    return TransferLeadership.order(context.directory(), regionId, successor);
  }

  /**
   * Compares the replicas of a region that is led here, and has those taken out that differ from
   * the majority. Any thread.
   *
   * @return fails with {@link io.arrowraft.server.region.RegionErrorException} if it is not led
   *     here
   */
  public CompletableFuture<ConsistencyReport> checkConsistency(long regionId) {
    return features.checks().check(regionId);
  }

  /** Replicas that are not asleep. Any thread. */
  public int awakeReplicas() {
    return groups.rests().awakeCount();
  }

  /** What the store did since the last call. Any thread. */
  public StoreStatistics takeStatistics() {
    StoreTraffic.Report traffic = context.traffic().take();
    LogWatch.Latency latency = logWatch.take();
    return new StoreStatistics(
        traffic.total(),
        traffic.hot(),
        context.meters().takeBusy(),
        latency.writes(),
        latency.slow(),
        latency.stalled(),
        unfit.isFull(),
        features.snapshotBudget().sending(),
        context.damaged().regions());
  }

  /**
   * Gives leadership of all regions away where another replica can take over; then {@link #stop}
   * interrupts nobody.
   *
   * @return completes when it is done or {@code patience} is over, whichever comes first
   */
  public CompletableFuture<Void> leave(Duration patience) {
    return new LeaderDrain(
            context.directory(),
            context.storeId(),
            controlLoop,
            context.environment().time(),
            patience)
        .begin();
  }

  /** Stops all replicas; completes when nothing of theirs is under way in the data engine. */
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
