package io.arrowraft.server.peer;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.proto.store.StoreIdent;
import io.arrowraft.runtime.Async;
import io.arrowraft.server.consistency.RegionHasher;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.ClosedTimestamp;
import io.arrowraft.server.region.CollectStep;
import io.arrowraft.server.region.LeaderSnapshot;
import io.arrowraft.server.region.Leadership;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionHash;
import io.arrowraft.server.region.RegionLoad;
import io.arrowraft.server.region.RegionObservers;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.split.RegionSplitter;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Implements the {@code io.arrowraft.server.region} interface on top of this store's replicas. */
final class LocalRegions implements RegionStore {
  private final PeerContext context;
  private final RegionSplitter splits;

  /**
   * The cluster id and store id. Both are 0 if the store has not joined a cluster yet, as in tests.
   */
  private final StoreIdent ident;

  LocalRegions(PeerContext context, RegionSplitter splits) {
    this.context = context;
    this.splits = splits;
    this.ident = RegionRecords.ident(context.engine()).orElse(StoreIdent.getDefaultInstance());
  }

  @Override
  public long storeId() {
    return context.storeId();
  }

  @Override
  public Optional<RegionErrorException> outdated(RegionContext request) {
    return context.directory().find(request.regionId()).flatMap(peer -> outdated(request, peer));
  }

  private Optional<RegionErrorException> outdated(RegionContext request, RegionPeer peer) {
    long version = request.epoch().getVersion();
    return peer.view()
        .filter(view -> view.isLeader() && version < view.region().getRegionEpoch().getVersion())
        .map(
            view ->
                RegionErrors.epochNotMatch(
                    request.regionId(), context.directory().withNeighbours(view.region())));
  }

  @Override
  public CompletionStage<RegionSnapshot> snapshot(RegionContext request) {
    return withCurrent(request, peer -> peer.requests().snapshot(request));
  }

  @Override
  public CompletionStage<RegionSnapshot> snapshot(RegionContext request, byte[] readDescription) {
    return withCurrent(request, peer -> peer.requests().snapshot(request, readDescription));
  }

  @Override
  public Optional<LeaderSnapshot> leaderSnapshot(RegionContext request) {
    return addressed(request).requests().leaderSnapshot(request);
  }

  @Override
  public Optional<Leadership> leadership(long regionId) {
    return context.directory().find(regionId).flatMap(peer -> peer.requests().leadership());
  }

  @Override
  public void setClosed(long regionId, ClosedTimestamp closed) {
    context.directory().find(regionId).ifPresent(peer -> peer.requests().setClosed(closed));
  }

  @Override
  public void reportCorrupt(long regionId, String reason) {
    context.corruptReplicas().reportHere(regionId, reason);
  }

  @Override
  public CompletionStage<Void> write(
      RegionContext request, long term, List<WriteBatch.Operation> mutations) {
    return with(request, peer -> peer.requests().write(request, term, mutations));
  }

  @Override
  public CompletionStage<Void> collect(RegionContext request, long term, CollectStep step) {
    return with(request, peer -> peer.requests().collect(request, term, step));
  }

  @Override
  public void raiseSafePoint(long safePoint) {
    context.safePoint().raise(safePoint, context.engine());
  }

  @Override
  public long safePoint() {
    return context.safePoint().timestamp();
  }

  @Override
  public CompletionStage<Void> ingest(RegionContext request, List<StagedFile> files) {
    return with(request, peer -> peer.requests().ingest(request, files));
  }

  @Override
  public CompletionStage<Long> readIndex(RegionContext request) {
    return with(request, peer -> peer.requests().readIndex(request));
  }

  @Override
  public CompletionStage<List<Region>> split(RegionContext request, List<byte[]> splitKeys) {
    return with(request, peer -> splits.split(peer, request, splitKeys));
  }

  @Override
  public CompletionStage<RegionHash> regionHash(long regionId) {
    return onWorker(
        () -> {
          try {
            return RegionHasher.hash(context.engine(), regionId);
          } catch (EngineException unreadable) {
            throw new CompletionException(readFailure(regionId, unreadable));
          }
        });
  }

  @Override
  public CompletionStage<List<Region>> storedRegions() {
    return onWorker(
        () ->
            RegionRecords.allRegionStates(context.engine()).stream()
                .filter(state -> state.getPhase() != RegionPhase.TOMBSTONE)
                .map(RegionState::getRegion)
                .filter(region -> !context.corruptReplicas().contains(region.getId()))
                .toList());
  }

  private <T> CompletionStage<T> onWorker(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      context
          .workers()
          .execute(
              () -> {
                try {
                  result.complete(work.get());
                } catch (EngineException | CompletionException failure) {
                  result.completeExceptionally(Async.cause(failure));
                }
              });
    } catch (RejectedExecutionException full) {
      result.completeExceptionally(
          RegionErrors.serverIsBusy(BusyCause.QUEUE_FULL, "workers are busy"));
    }
    return result;
  }

  @Override
  public Optional<RegionView> region(long regionId) {
    return context.directory().find(regionId).flatMap(RegionPeer::view);
  }

  @Override
  public List<RegionView> regions() {
    return context.directory().views();
  }

  @Override
  public RegionLoad load(long regionId) {
    return context
        .directory()
        .find(regionId)
        .map(peer -> peer.traffic().load())
        .orElseGet(RegionLoad::new);
  }

  @Override
  public RegionObservers observers() {
    return context.observers();
  }

  private <T> CompletionStage<T> with(
      RegionContext request, Function<RegionPeer, CompletionStage<T>> action) {
    RegionPeer peer;
    try {
      peer = addressed(request);
    } catch (RegionErrorException misaddressed) {
      return CompletableFuture.failedFuture(misaddressed);
    }
    return action.apply(peer);
  }

  private RegionPeer addressed(RegionContext request) {
    long requestedStore = request.peer().getStoreId();
    long callerClusterId = request.caller().clusterId();
    if (callerClusterId != 0
        && ident.getClusterId() != 0
        && callerClusterId != ident.getClusterId()) {
      throw RegionErrors.otherCluster(requestedStore, callerClusterId, ident);
    }
    if (requestedStore != 0 && requestedStore != context.storeId()) {
      throw RegionErrors.storeNotMatch(requestedStore, context.storeId());
    }
    return context
        .directory()
        .find(request.regionId())
        .orElseThrow(() -> RegionErrors.regionNotFound(request.regionId()));
  }

  /** Rejects a request with a stale epoch early, to avoid opening an engine snapshot for it. */
  private <T> CompletionStage<T> withCurrent(
      RegionContext request, Function<RegionPeer, CompletionStage<T>> action) {
    return with(
        request,
        peer -> {
          Optional<RegionErrorException> outdated = outdated(request, peer);
          return outdated.isPresent()
              ? CompletableFuture.failedFuture(outdated.get())
              : action.apply(peer);
        });
  }
}
