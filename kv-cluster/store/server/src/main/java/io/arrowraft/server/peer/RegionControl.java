package io.arrowraft.server.peer;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.apply.ApplyPipeline;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.replica.RangeMap;
import io.arrowraft.server.split.RegionSplitter;
import io.arrowraft.server.split.SplitApply;
import io.arrowraft.server.split.SplitChildReservations;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.CorruptDataException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and removes a store's replicas. All decisions that involve more than one region are made
 * here, on the store's control loop.
 */
final class RegionControl implements PeerEvents {
  private static final Logger LOG = LoggerFactory.getLogger(RegionControl.class);

  private final PeerContext context;
  private final EventLoop loop;
  private final RegionFeatures features;
  private final RangeMap ranges;
  private final SplitChildReservations children;
  private final ApplyPipeline.Wiring applying;
  private final FailedReplicas failed;
  private final PeerGroups groups;

  /**
   * Whether all stored replicas have been started. Until then, the key ranges of the remaining
   * replicas would appear unowned.
   */
  private boolean recovered;

  private boolean stopped;

  /**
   * Creates the controller.
   *
   * @param loop the control loop
   * @param newGroups creates the Raft groups, given the handler for messages to unknown replicas
   */
  RegionControl(
      PeerContext context,
      EventLoop loop,
      RegionFeatures features,
      Function<Consumer<RaftEnvelope>, PeerGroups> newGroups) {
    this.context = context;
    this.loop = loop;
    this.features = features;
    this.ranges = features.ranges();
    this.children = features.children();
    this.applying =
        new ApplyPipeline.Wiring(context, features.checks(), features.sources(), children);
    this.failed = new FailedReplicas(context, loop, this::recoverMissing);
    this.groups = newGroups.apply(this::onUnknownReplica);
  }

  FailedReplicas failed() {
    return failed;
  }

  PeerGroups groups() {
    return groups;
  }

  // Startup. These methods run on the control loop.

  /** Starts the replica that {@code state} describes. */
  void recover(RegionState state) {
    loop.requireInLoop();
    start(state.getRegion(), state.getPeerId(), true, false);
  }

  /**
   * Signals that all replicas stored in the engine have been started. Until then, Raft messages do
   * not create replicas, because startup recovery could find the new replica's records and start it
   * a second time.
   */
  void recoveryDone() {
    loop.requireInLoop();
    recovered = true;
  }

  /** Returns whether the stored replicas have been started and not yet stopped. */
  boolean isRunning() {
    return recovered && !stopped;
  }

  /**
   * Starts the replicas that are stored in the engine but not running, except any that a split is
   * currently creating.
   */
  void recoverMissing() {
    if (!isRunning()) {
      return;
    }
    for (RegionState state : RegionRecords.allRegionStates(context.engine())) {
      long regionId = state.getRegion().getId();
      boolean lives =
          state.getPhase() == RegionPhase.NORMAL || state.getPhase() == RegionPhase.MERGING;
      if (lives && context.directory().find(regionId).isEmpty() && !children.contains(regionId)) {
        recover(state);
      }
    }
  }

  /** Reads a replica's apply state, and marks the replica as corrupt if the state is unreadable. */
  private ApplyState appliedOf(long regionId, long peerId) {
    try {
      return RegionRecords.applyState(context.engine(), regionId)
          .orElse(ApplyState.getDefaultInstance());
    } catch (CorruptDataException unreadable) {
      if (!CorruptReplicas.isOfOneReplica(unreadable)) {
        throw unreadable;
      }
      context.corruptReplicas().markCorrupt(regionId, peerId, unreadable.getMessage());
      return ApplyState.getDefaultInstance();
    }
  }

  // Events from replicas, called on their event loops.

  @Override
  public CompletionStage<Void> replicasCreated(
      List<SplitApply.NewReplica> replicas, boolean campaign) {
    CompletableFuture<Void> started = new CompletableFuture<>();
    loop.execute(
        Async.completing(
            started,
            () -> {
              CompletableFuture<?>[] each = new CompletableFuture<?>[replicas.size()];
              for (int i = 0; i < each.length; i++) {
                each[i] = startChild(replicas.get(i), campaign);
              }
              CompletableFuture.allOf(each).whenComplete((none, failure) -> started.complete(null));
            }));
    return started;
  }

  private CompletableFuture<Void> startChild(SplitApply.NewReplica replica, boolean campaign) {
    Region region = replica.region();
    ranges.hold(region);
    children.restarted(region.getId());
    Optional<RegionPeer> waiting = context.directory().find(region.getId());
    if (waiting.isEmpty()) {
      return start(region, replica.peerId(), false, campaign);
    }
    // A message created the replica before the split was applied (correctness rule 17). Restart it
    // with data; its log preserves its term and any vote that it has cast.
    RegionPeer uninitialised = waiting.get();
    CompletableFuture<Void> started = new CompletableFuture<>();
    uninitialised
        .loop()
        .execute(
            () -> {
              uninitialised.lifecycle().close();
              uninitialised
                  .lifecycle()
                  .logWritesDrained()
                  .thenRun(
                      () ->
                          loop.execute(
                              () ->
                                  start(region, replica.peerId(), false, campaign)
                                      .whenComplete((none, failure) -> started.complete(null))));
            });
    return started;
  }

  @Override
  public void regionChanged(Region region) {
    loop.execute(() -> ranges.hold(region));
  }

  @Override
  public void snapshotInstalled(Region region) {
    regionChanged(region);
    features.snapshotRanges().release(region.getId());
  }

  @Override
  public void closing(RegionPeer peer) {
    groups.remove(peer);
  }

  @Override
  public void failed(RegionPeer peer, RuntimeException cause) {
    failed.restart(peer, cause);
  }

  @Override
  public void destroyed(RegionPeer peer) {
    loop.execute(
        () -> {
          LOG.atInfo()
              .addKeyValue("region", peer.regionId())
              .addKeyValue("peer", peer.peerId())
              .log("Destroyed a replica");
          context.directory().remove(peer);
          context.corruptReplicas().clearMarker(peer);
          ranges.remove(peer.regionId());
        });
  }

  @Override
  public void absorbed(Region region, List<RegionState> sources) {
    features.sources().absorbed(region, sources);
  }

  @Override
  public void reportNow(RegionPeer peer) {
    features.heartbeater().report(peer);
  }

  @Override
  public void leads(RegionPeer peer) {
    features.merges().onLeading(peer);
  }

  // Messages from other stores.

  /**
   * Handles a message for a replica that is not on this store. Creates an uninitialized replica,
   * unless the addressed peer is known to have been removed. May be called from any thread.
   */
  private void onUnknownReplica(RaftEnvelope envelope) {
    if (isRequest(envelope.message())) {
      loop.execute(
          () -> {
            if (recovered && !stopped) {
              createForMessage(envelope);
            }
          });
    }
  }

  /**
   * Returns whether a Raft message is a request. Only requests may create a replica, because a
   * response is addressed to a replica that already existed when it sent the request.
   */
  private static boolean isRequest(Message message) {
    return message instanceof Message.AppendRequest
        || message instanceof Message.HeartbeatRequest
        || message instanceof Message.PreVoteRequest
        || message instanceof Message.VoteRequest
        || message instanceof Message.InstallSnapshot;
  }

  private void createForMessage(RaftEnvelope envelope) {
    long regionId = envelope.groupId();
    long peerId = envelope.message().to();
    if (children.contains(regionId)) {
      LOG.debug(
          "Dropped a message for a replica that a split is about to create: region={}", regionId);
      return;
    }
    Optional<RegionPeer> present = context.directory().find(regionId);
    if (present.isPresent()) {
      RegionPeer older = present.get();
      if (older.peerId() < peerId) {
        // Peer ids only increase, so the local replica was removed without being notified
        // (correctness rule 18).
        LOG.atInfo()
            .addKeyValue("region", regionId)
            .addKeyValue("old", older.peerId())
            .addKeyValue("new", peerId)
            .log("Received a message for a newer peer id; replacing the replica");
        replace(older, envelope);
      }
      return;
    }
    Optional<RegionState> state;
    try {
      state = RegionRecords.regionState(context.engine(), regionId);
    } catch (CorruptDataException unreadable) {
      // Drop the message: without the region's state record, a new replica could reuse the peer id
      // of a replica that was removed from this store.
      LOG.atError()
          .addKeyValue("region", regionId)
          .setCause(unreadable)
          .log("Cannot create a replica because the region's state record is unreadable");
      return;
    }
    if (state.isPresent()
        && (state.get().getPhase() != RegionPhase.TOMBSTONE || state.get().getPeerId() >= peerId)) {
      LOG.debug("Dropped a message for a removed replica: region={}, peer={}", regionId, peerId);
      groups.respondForRemoved(envelope, state.get());
      return;
    }
    LOG.atInfo()
        .addKeyValue("region", regionId)
        .addKeyValue("peer", peerId)
        .log("Created an uninitialized replica for a Raft message");
    RegionPeer peer =
        new RegionPeer(
            context,
            this,
            applying,
            regionId,
            peerId,
            Optional.empty(),
            ApplyState.getDefaultInstance());
    context.directory().put(peer);
    peer.loop()
        .execute(
            () -> {
              groups.open(peer, ApplyState.getDefaultInstance(), false);
              groups.receive(envelope);
            });
  }

  /**
   * Replaces the local replica after a message for a newer peer id arrives. Any sender could forge
   * such a message, so the older replica is destroyed immediately only if it has no data or the
   * sender is a peer of the region. Otherwise the placement driver must confirm the removal. The
   * sender retries its message.
   */
  private void replace(RegionPeer older, RaftEnvelope envelope) {
    boolean trusted =
        older
            .view()
            .map(view -> PeerChanges.byId(view.region(), envelope.message().from()))
            .map(sender -> sender.filter(p -> p.getStoreId() == envelope.fromStore()).isPresent())
            .orElse(true);
    if (trusted) {
      older.loop().execute(() -> older.lifecycle().destroy(older.lastKnown()));
    } else {
      features.stale().check(older);
    }
  }

  private CompletableFuture<Void> start(
      Region region, long peerId, boolean ranBefore, boolean campaign) {
    CompletableFuture<Void> started = new CompletableFuture<>();
    if (stopped) {
      started.complete(null);
      return started;
    }
    ranges.hold(region);
    ApplyState applied = appliedOf(region.getId(), peerId);
    RegionPeer peer =
        new RegionPeer(
            context, this, applying, region.getId(), peerId, Optional.of(region), applied);
    context.directory().put(peer);
    peer.loop()
        .execute(
            () -> {
              if (ranBefore) {
                peer.publisher().announceCreated();
              }
              groups.open(peer, applied, ranBefore);
              if (campaign || region.getPeersCount() == 1) {
                RegionSplitter.electFirstLeader(peer);
              }
              started.complete(null);
            });
    return started;
  }

  /** Stops all replicas. The future completes when their Raft groups are closed. */
  CompletableFuture<Void> stop() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(
        () -> {
          stopped = true;
          features.sources().stop();
          features.snapshotRanges().stop();
          List<RegionPeer> all = context.directory().all();
          CompletableFuture<?>[] each = new CompletableFuture<?>[all.size()];
          for (int i = 0; i < each.length; i++) {
            each[i] = close(all.get(i));
          }
          CompletableFuture.allOf(each).whenComplete((none, failure) -> done.complete(null));
        });
    return done;
  }

  /**
   * Closes a replica. The future completes when the apply loop has finished the replica's pending
   * work.
   */
  private static CompletableFuture<Void> close(RegionPeer peer) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    peer.loop()
        .execute(
            () -> {
              peer.lifecycle().close();
              peer.applyLoop().execute(() -> closed.complete(null));
            });
    return closed;
  }
}
