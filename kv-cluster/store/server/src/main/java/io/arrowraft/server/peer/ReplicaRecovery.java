package io.arrowraft.server.peer;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.InspectReplicasRequest;
import io.arrowraft.proto.store.InspectReplicasResponse;
import io.arrowraft.proto.store.RebuildRegionsRequest;
import io.arrowraft.proto.store.RebuildRegionsResponse;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.replica.RangeMap;
import io.arrowraft.server.snapshot.SnapshotInstaller;
import io.arrowraft.server.state.RegionRecords;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A store's part of unsafe recovery (correctness rule 66): fences replicas, reports them, and
 * replaces them with new regions, as the placement driver directs.
 *
 * <p>Requests may arrive on any thread. They run one at a time, coordinated on the control loop, so
 * a report either includes the result of an earlier round's request or prevents its execution.
 */
public final class ReplicaRecovery {
  private final PeerContext context;
  private final EventLoop loop;
  private final RegionControl control;
  private final RangeMap ranges;
  private final FencedReplicas stored;

  /** The latest round since this process started; 0 if none. */
  private long round;

  private boolean busy;

  ReplicaRecovery(
      PeerContext context, EventLoop loop, RegionControl control, RangeMap ranges, LogStore logs) {
    this.context = context;
    this.loop = loop;
    this.control = control;
    this.ranges = ranges;
    this.stored = new FencedReplicas(context, logs);
  }

  /** Fences the requested replicas, then reports all replicas. */
  public CompletableFuture<InspectReplicasResponse> inspect(InspectReplicasRequest request) {
    if (request.getStoreId() != context.storeId()) {
      return CompletableFuture.failedFuture(
          new RpcException(
              RpcStatus.NOT_FOUND,
              "This is store %d, not store %d."
                  .formatted(context.storeId(), request.getStoreId())));
    }
    return exclusively(
        () -> {
          if (request.getRound() == 0) {
            return onWorker(stored::report);
          }
          round = Math.max(round, request.getRound());
          requireRound(request.getRound());
          return fence(new TreeSet<>(request.getFencePeerIdsList()))
              .thenCompose(none -> onWorker(stored::report));
        });
  }

  /** Replaces all fenced replicas with the requested regions, and starts those regions. */
  public CompletableFuture<RebuildRegionsResponse> rebuild(RebuildRegionsRequest request) {
    return exclusively(
        () -> {
          requireRound(request.getRound());
          // A snapshot must not take over a range while its data is being rewritten or deleted.
          List<Region> reserved = ranges.suspendReservations();
          return onWorker(stored::peerIds)
              // After a restart, a fenced replica is not closed yet and could still be destroyed.
              .thenCompose(this::fence)
              .thenCompose(none -> onWorker(() -> stored.replace(request, reserved)))
              .thenCompose(removed -> all(removed.stream().map(this::finishRemoval)))
              .thenApply(
                  none -> {
                    control.recoverMissing();
                    return RebuildRegionsResponse.getDefaultInstance();
                  });
        });
  }

  private <T> CompletableFuture<T> exclusively(Supplier<CompletableFuture<T>> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    loop.execute(
        () -> {
          if (busy || !control.isRunning()) {
            result.completeExceptionally(
                new RpcException(
                    RpcStatus.ABORTED,
                    busy
                        ? "The store is still executing an earlier recovery request."
                        : "The store is starting or stopping."));
            return;
          }
          busy = true;
          Async.on(loop, CompletableFuture.completedFuture(work).thenCompose(Supplier::get))
              .whenComplete(
                  (value, failure) -> {
                    busy = false;
                    ranges.resumeReservations();
                    Async.complete(result, value, failure);
                  });
        });
    return result;
  }

  private void requireRound(long requested) {
    if (requested == 0 || requested != round) {
      throw new RpcException(
          RpcStatus.FAILED_PRECONDITION,
          "Round %d is not the current round of the recovery.".formatted(requested));
    }
  }

  private CompletableFuture<Void> fence(Set<Long> peerIds) {
    return all(
        context.directory().all().stream()
            .filter(peer -> peerIds.contains(peer.peerId()))
            .map(this::fence));
  }

  /** Closes a replica, waits until its log and data no longer change, and writes its marker. */
  private CompletableFuture<Void> fence(RegionPeer peer) {
    CompletableFuture<Void> fenced = new CompletableFuture<>();
    Runnable mark =
        Async.completing(
            fenced,
            () -> {
              if (!peer.pipeline().isDestroyed()) {
                finishSnapshot(peer.regionId());
                context.corruptReplicas().markFenced(peer.regionId(), peer.peerId());
              }
              fenced.complete(null);
            });
    peer.loop()
        .execute(
            Async.completing(
                fenced,
                () -> {
                  peer.lifecycle().close();
                  peer.lifecycle().logWritesDrained().thenRun(() -> peer.applyLoop().execute(mark));
                }));
    return fenced;
  }

  /** Completes a snapshot installation that closing the replica has interrupted. */
  private void finishSnapshot(long regionId) {
    RegionRecords.regionState(context.engine(), regionId)
        .filter(state -> state.getPhase() == RegionPhase.APPLYING)
        .filter(state -> !context.corruptReplicas().contains(regionId))
        .ifPresent(new SnapshotInstaller(context.engine())::finish);
  }

  /** Notifies observers, such as the columnar tier, and deletes the log of a removed replica. */
  private CompletableFuture<Void> finishRemoval(RegionState removed) {
    Region region = removed.getRegion();
    CompletableFuture<Void> published = new CompletableFuture<>();
    context
        .applyLoop(region.getId())
        .execute(
            Async.completing(
                published,
                () -> {
                  context.observers().publish(new RegionEvent.Destroyed(region));
                  context
                      .directory()
                      .find(region.getId())
                      .filter(peer -> peer.peerId() == removed.getPeerId())
                      .ifPresent(peer -> peer.lifecycle().onTombstoneWritten());
                  published.complete(null);
                }));
    return published;
  }

  private CompletableFuture<Void> all(Stream<CompletableFuture<Void>> steps) {
    return Async.on(loop, CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new)));
  }

  private <T> CompletableFuture<T> onWorker(Supplier<T> work) {
    return Async.on(loop, CompletableFuture.supplyAsync(work, context.workers()));
  }
}
