package io.arrowraft.server.consistency;

import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.HoldingTask;
import io.arrowraft.runtime.LruCache;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.replica.CommandCodec;
import io.arrowraft.server.replica.EntryOutcome;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the replicas of a region. A Raft command causes every replica to hash its data at the
 * same index. The hash is computed from an engine snapshot taken between two batches, so it never
 * overlaps the installation of a Raft snapshot (correctness rule 25). The leader collects the
 * hashes and treats the majority's hash as correct. Thread-safe.
 */
public final class ConsistencyChecks implements ConsistencyListener, BackgroundHasher.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(ConsistencyChecks.class);

  /** Maximum number of retained hashes, one per region. */
  private static final int MAX_HASHES = 256;

  static final Duration CHECK_TIMEOUT = Duration.ofSeconds(30);

  /** Interval at which the task returned by {@link #rounds} should run. */
  public static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final ReplicaHost<?> host;
  private final Counter undecided;
  private final BackgroundHasher backgroundHashes;
  private final Remote others;
  private final ConsistencyCheckRate pace;
  private final EventLoop controlLoop;

  private final LruCache<Long, Computed> computed = LruCache.ofEntries(MAX_HASHES);

  /** Sends consistency check requests to other stores. Thread-safe. */
  public interface Remote {
    /**
     * Fetches the hash that a replica has computed.
     *
     * @param index index of the {@code ComputeHash} entry
     */
    CompletionStage<ReplicaHash> hashAt(Peer replica, long regionId, long index);

    /** Requests an immediate consistency check from the region's leader on the given store. */
    CompletionStage<Void> requestCheck(long storeId, long regionId);
  }

  /** The latest hash of a region. Guarded by the enclosing object's monitor. */
  private static final class Computed {
    private final long index;
    private boolean known;
    private boolean leftOut;
    private long hash;

    /** The majority's hash, if it arrived before the local hash was computed. */
    private Long expected;

    private long expectedOf;

    private Computed(long index) {
      this.index = index;
    }
  }

  /**
   * Creates the checker.
   *
   * @param controlLoop the event loop that schedules background hashing
   */
  public ConsistencyChecks(
      ReplicaHost<?> host,
      EventLoop controlLoop,
      LogStore logs,
      ConsistencyCheckRate pace,
      Remote others) {
    this.controlLoop = controlLoop;
    this.pace = pace;
    this.others = others;
    this.host = host;
    this.backgroundHashes = new BackgroundHasher(host, controlLoop, logs, pace, this);
    this.undecided =
        Counter.builder("arrowraft_store_undecided_consistency_checks_total")
            .description(
                "Consistency checks in which replicas differed and no majority had the same hash")
            .register(host.environment().meters());
  }

  /**
   * Returns a task that starts the next background check when it is due. Run it on the control
   * loop.
   */
  public Runnable rounds() {
    return new ConsistencyCheckScheduler(host, controlLoop, pace, this)::visit;
  }

  /** Releases the engine snapshots held for background hashing. */
  public void stop() {
    backgroundHashes.close();
  }

  // Handling of applied commands.

  @Override
  public void computeHash(long regionId, long index, boolean unhurried, EngineSnapshot data) {
    synchronized (this) {
      computed.put(regionId, new Computed(index));
    }
    if (unhurried) {
      backgroundHashes.submit(regionId, index, data);
      return;
    }
    try {
      host.workers().execute(new HoldingTask(() -> compute(regionId, index, data), data::close));
    } catch (RejectedExecutionException full) {
      data.close();
      skipped(regionId, index, "workers are busy");
    }
  }

  @Override
  public void skipped(long regionId, long index, String reason) {
    LOG.atInfo()
        .addKeyValue("region", regionId)
        .addKeyValue("index", index)
        .addKeyValue("reason", reason)
        .log("Skipped hashing a replica");
    synchronized (this) {
      Computed present = computed.get(regionId);
      if (present != null && present.index == index) {
        present.leftOut = true;
      }
    }
  }

  @Override
  public void unreadable(long regionId, EngineException failure) {
    if (failure.kind() == EngineException.Kind.CORRUPTION) {
      host.corruptReplicas()
          .reportHere(regionId, "its data cannot be read: " + failure.getMessage());
    } else if (failure.kind() != EngineException.Kind.CLOSED) {
      throw failure;
    }
  }

  private void compute(long regionId, long index, EngineSnapshot data) {
    long hash;
    try (data) {
      hash = RegionHasher.hash(data, regionId).hash();
    } catch (RegionErrorException unavailable) {
      skipped(regionId, index, "the region is about to merge: " + unavailable.getMessage());
      return;
    } catch (EngineException failure) {
      unreadable(regionId, failure);
      return;
    }
    hashed(regionId, index, hash);
  }

  @Override
  public void hashed(long regionId, long index, long hash) {
    boolean differs;
    long peerId;
    synchronized (this) {
      Computed present = computed.get(regionId);
      if (present == null || present.index != index) {
        return;
      }
      present.known = true;
      present.hash = hash;
      peerId = present.expectedOf;
      differs = present.expected != null && present.expected != hash;
    }
    if (differs) {
      onDifference(regionId, peerId, index);
    }
  }

  @Override
  public void verifyHash(long regionId, long peerId, long index, long hash) {
    boolean differs;
    synchronized (this) {
      Computed present = computed.get(regionId);
      if (present == null || present.index != index) {
        return;
      }
      present.expected = hash;
      present.expectedOf = peerId;
      differs = present.known && present.hash != hash;
    }
    if (differs) {
      onDifference(regionId, peerId, index);
    }
  }

  private void onDifference(long regionId, long peerId, long index) {
    host.corruptReplicas()
        .report(
            regionId, peerId, "its hash at index " + index + " differs from the majority's hash");
  }

  /**
   * Returns the hash state of the local replica, or {@code UNKNOWN} if {@code peerId} is not on
   * this store.
   */
  public synchronized ReplicaHash hashAt(long regionId, long peerId, long index) {
    if (host.directory().find(regionId).filter(peer -> peer.peerId() == peerId).isEmpty()) {
      return ReplicaHash.of(ReplicaHash.State.UNKNOWN);
    }
    if (host.corruptReplicas().contains(regionId)) {
      return ReplicaHash.of(ReplicaHash.State.DAMAGED);
    }
    Computed present = computed.get(regionId);
    if (present == null || present.index < index) {
      return ReplicaHash.of(ReplicaHash.State.PENDING);
    }
    if (present.index == index && !present.known && !present.leftOut) {
      return ReplicaHash.of(ReplicaHash.State.PENDING);
    }
    return present.index == index && present.known
        ? new ReplicaHash(ReplicaHash.State.KNOWN, present.hash)
        : ReplicaHash.of(ReplicaHash.State.UNKNOWN);
  }

  CompletionStage<ReplicaHash> fetchHash(Peer peer, long regionId, long index) {
    return peer.getStoreId() == host.storeId()
        ? CompletableFuture.completedFuture(hashAt(regionId, peer.getId(), index))
        : others.hashAt(peer, regionId, index);
  }

  // Leader side.

  /**
   * Runs a consistency check of a region. Fails with a region error unless the region's leader is
   * on this store.
   */
  private CompletableFuture<ConsistencyReport> check(Replica peer) {
    return check(peer, false, CHECK_TIMEOUT);
  }

  /** Runs a background check, in which replicas are hashed at the configured rate. */
  CompletableFuture<ConsistencyReport> checkInBackground(Replica peer, long approximateBytes) {
    // Allow extra time: other stores may be hashing other regions, or may pause.
    Duration hashing = pace.timeFor(approximateBytes).multipliedBy(10);
    Duration timeout = CHECK_TIMEOUT.plus(hashing);
    return check(
        peer,
        true,
        timeout.compareTo(BackgroundHasher.SNAPSHOT_HOLD_MAX) < 0
            ? timeout
            : BackgroundHasher.SNAPSHOT_HOLD_MAX);
  }

  private CompletableFuture<ConsistencyReport> check(
      Replica peer, boolean unhurried, Duration timeout) {
    return peer.requests()
        .<ConsistencyReport>admit(
            result -> {
              peer.requests().requireLeader();
              CompletableFuture<EntryOutcome> applied = new CompletableFuture<>();
              peer.requests()
                  .propose(
                      own(peer),
                      CommandCodec.computeHash(peer.region().getRegionEpoch(), unhurried),
                      0,
                      applied);
              applied.whenComplete(
                  (outcome, failure) -> {
                    if (failure != null) {
                      result.completeExceptionally(Async.cause(failure));
                    } else {
                      new ConsistencyRun(this, host, peer, outcome.index(), timeout, result)
                          .start();
                    }
                  });
            });
  }

  private RegionContext own(Replica peer) {
    return new RegionContext(
        peer.regionId(),
        peer.region().getRegionEpoch(),
        Peer.getDefaultInstance(),
        0,
        false,
        Deadline.after(CHECK_TIMEOUT, host.environment().time()));
  }

  /** Acts on the result of a check. Runs on the region's event loop. */
  void conclude(Replica peer, ConsistencyReport report) {
    Long majority = ConsistencyReport.majorityOf(report.hashes());
    switch (report.verdict()) {
      case CONSISTENT -> LOG.debug("Replicas are consistent: region={}", report.regionId());
      case INCOMPLETE ->
          LOG.atInfo()
              .addKeyValue("region", report.regionId())
              .addKeyValue("hashes", report.hashes())
              .log("Consistency check is incomplete: a replica returned no hash");
      case UNDECIDED -> {
        if (!ConsistencyReport.isDisputed(report.hashes())) {
          LOG.atInfo()
              .addKeyValue("region", report.regionId())
              .addKeyValue("hashes", report.hashes())
              .log("Consistency check is inconclusive: too few replicas returned a hash");
          return;
        }
        undecided.increment();
        LOG.atError()
            .addKeyValue("region", report.regionId())
            .addKeyValue("index", report.index())
            .addKeyValue("hashes", report.hashes())
            .log("Replicas differ and no majority has the same hash; taking no action");
      }
      case LEADER_DAMAGED -> {
        LOG.atError()
            .addKeyValue("region", report.regionId())
            .log("Leader's data differs from the majority; transferring leadership");
        ConsistencyReport.leaderCandidate(report.hashes(), majority)
            .ifPresent(heir -> peer.group().transferLeader(heir.getId()));
      }
      case MINORITY_DAMAGED -> removeDivergentReplicas(peer, report, majority);
    }
  }

  /**
   * Proposes the majority's hash, which stops the divergent replicas, and removes them from the
   * region. Each is replaced by a new replica with a new id and the majority's data.
   */
  private void removeDivergentReplicas(Replica peer, ConsistencyReport report, long majority) {
    CompletableFuture<EntryOutcome> verified = new CompletableFuture<>();
    peer.requests()
        .propose(
            own(peer),
            CommandCodec.verifyHash(peer.region().getRegionEpoch(), report.index(), majority),
            0,
            verified);
    for (Peer corrupt : ConsistencyReport.corruptPeers(report.hashes(), majority)) {
      LOG.atError()
          .addKeyValue("region", report.regionId())
          .addKeyValue("peer", corrupt.getId())
          .addKeyValue("store", corrupt.getStoreId())
          .log("Replica's data differs from the majority; removing the replica");
      verified.whenComplete((outcome, failure) -> peer.loop().execute(() -> remove(peer, corrupt)));
    }
  }

  /**
   * Proposes the removal of a corrupt replica. If the proposal is rejected, for example during
   * another membership change, the next check retries it.
   */
  private static void remove(Replica peer, Peer corrupt) {
    if (peer.isServing() && peer.isLeader() && !peer.isMerging()) {
      peer.changePeers(
          List.of(
              ChangePeer.newBuilder()
                  .setPeer(corrupt)
                  .setChangeType(ConfChangeType.RemoveNode)
                  .build()));
    }
  }

  /**
   * Requests a consistency check from the leader of a corrupt replica's region, so that the replica
   * is removed promptly. Called repeatedly until the replica is removed.
   */
  public void requestReplacement(Replica corrupt) {
    host.pd()
        .regionById(corrupt.regionId())
        .thenAccept(
            known ->
                known
                    .flatMap(PdRegion::leader)
                    .filter(leader -> leader.getStoreId() != host.storeId())
                    .ifPresent(
                        leader -> others.requestCheck(leader.getStoreId(), corrupt.regionId())))
        .whenComplete(
            (none, failure) -> {
              if (failure != null) {
                LOG.debug(
                    "Failed to look up the leader to request a consistency check: region={}",
                    corrupt.regionId(),
                    failure);
              }
            });
  }

  /** Checks a region on demand. */
  public CompletableFuture<ConsistencyReport> check(long regionId) {
    return host.directory()
        .find(regionId)
        .map(this::check)
        .orElseGet(() -> CompletableFuture.failedFuture(RegionErrors.regionNotFound(regionId)));
  }
}
