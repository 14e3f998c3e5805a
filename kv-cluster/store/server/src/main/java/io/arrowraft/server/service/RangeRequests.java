package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.DeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.DeleteRangeResponse;
import io.arrowraft.proto.kvrpcpb.UnsafeDestroyRangeRequest;
import io.arrowraft.proto.kvrpcpb.UnsafeDestroyRangeResponse;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.region.CollectStep;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.region.RewriteRecorder;
import io.arrowraft.server.txn.RangeRemoval;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.storage.engine.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Handles requests to delete all transactional data in a key range.
 *
 * <p>TiKV destroys a range locally on each store, bypassing Raft. Arrowraft replicates the deletion
 * through each region's Raft log, so that replicas stay identical and snapshots, consistency hashes
 * and change feeds all see it (rules 25 and 49). A store handles every region of which it has a
 * replica, forwarding to the leader if necessary. A caller must send the request to all stores, and
 * thus reaches every region even if leaders move.
 *
 * <p>The caller must ensure that the GC safe point has passed every reader of the range. A replica
 * with an outdated safe point would return empty results to such a reader. This class therefore
 * fetches the safe point from the placement driver and includes it in the command. Each replica
 * raises its own safe point before applying the deletion, as it does for garbage collection of
 * single versions.
 */
final class RangeRequests {
  private static final int ATTEMPTS_MAX = 8;
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  /** Forwards a destroy-range request for one region to the store that leads it. */
  @FunctionalInterface
  interface Forwarder {
    CompletionStage<UnsafeDestroyRangeResponse> destroy(
        long storeId, UnsafeDestroyRangeRequest request);
  }

  private final RequestGate gate;
  private final RequestResponder responder;
  private final RegionStore regions;
  private final Supplier<? extends CompletionStage<Long>> safePoint;
  private final EventLoop timers;
  private final Forwarder forwarder;
  private final RewriteRecorder rewrites;

  /**
   * Creates the handler.
   *
   * @param safePoint fetches the GC safe point from the placement driver
   */
  RangeRequests(
      RequestGate gate,
      RequestResponder responder,
      RegionStore regions,
      Supplier<? extends CompletionStage<Long>> safePoint,
      EventLoop timers,
      Forwarder forwarder,
      RewriteRecorder rewrites) {
    this.gate = gate;
    this.responder = responder;
    this.regions = regions;
    this.safePoint = safePoint;
    this.timers = timers;
    this.forwarder = forwarder;
    this.rewrites = rewrites;
  }

  CompletionStage<DeleteRangeResponse> delete(DeleteRangeRequest request, RpcCall call) {
    ErrorResponseFactory<DeleteRangeResponse> form =
        ErrorResponseFactory.raw(
                error -> DeleteRangeResponse.newBuilder().setRegionError(error).build(),
                error -> DeleteRangeResponse.newBuilder().setError(error).build())
            .withEncodedBounds();
    return responder.respond(
        form,
        () -> {
          RegionContext region = gate.admit(request.getContext(), call);
          RangeRemoval range =
              new RangeRemoval(encoded(request.getStartKey()), encoded(request.getEndKey()), false);
          // With notify_only, delete nothing: the caller is about to delete the data by other
          // means.
          return (request.getNotifyOnly()
                  ? CompletableFuture.<Void>completedFuture(null)
                  : remove(
                      region,
                      range,
                      request.getSkipRewriteRecord() ? RewriteRecorder.NONE : rewrites))
              .thenApply(done -> DeleteRangeResponse.getDefaultInstance());
        });
  }

  private CompletionStage<Void> remove(
      RegionContext request, RangeRemoval range, RewriteRecorder recorder) {
    return safePoint
        .get()
        .thenCompose(
            passed -> {
              regions.raiseSafePoint(passed);
              return regions.snapshot(request);
            })
        .thenCompose(
            snapshot -> {
              List<WriteBatch.Operation> removals;
              long term;
              long index;
              KeyRange removed;
              try (snapshot) {
                term = snapshot.term();
                index = snapshot.appliedIndex();
                removals = range.in(snapshot.region());
                removed =
                    KeyRange.of(range.start(), range.end()).within(rangeOf(snapshot.region()));
              }
              return removals.isEmpty()
                  ? CompletableFuture.completedFuture(null)
                  : recorder.around(
                      request.regionId(),
                      removed,
                      () ->
                          regions.collect(
                              request,
                              term,
                              new CollectStep(regions.safePoint(), index, removals, 0)));
            });
  }

  private byte[] encoded(ByteString bound) {
    return Memcomparable.encodeBound(Bytes.wrap(gate.bound(bound)));
  }

  CompletionStage<UnsafeDestroyRangeResponse> destroy(
      UnsafeDestroyRangeRequest request, RpcCall call) {
    ErrorResponseFactory<UnsafeDestroyRangeResponse> form =
        ErrorResponseFactory.raw(
                error -> UnsafeDestroyRangeResponse.newBuilder().setRegionError(error).build(),
                error -> UnsafeDestroyRangeResponse.newBuilder().setError(error).build())
            .withEncodedBounds();
    return responder.respond(
        form,
        () -> {
          if (request.getContext().getRegionId() != 0) {
            return destroyHere(request.getContext(), request, call); // Forwarded by another store.
          }
          KeyRange range =
              KeyRange.of(encoded(request.getStartKey()), encoded(request.getEndKey()));
          return regions
              .storedRegions()
              .thenCompose(held -> destroyIn(held, range, request, call))
              .thenApply(all -> UnsafeDestroyRangeResponse.getDefaultInstance());
        });
  }

  private CompletionStage<Void> destroyIn(
      List<Region> held, KeyRange range, UnsafeDestroyRangeRequest request, RpcCall call) {
    CompletionStage<Void> done = DONE;
    for (Region region : held) {
      KeyRange part = rangeOf(region).within(range);
      if (!part.isEmpty()) {
        done = done.thenCompose(before -> destroyIn(part, request, call, 1));
      }
    }
    return done;
  }

  private static KeyRange rangeOf(Region region) {
    return RegionBounds.of(region).range();
  }

  private CompletionStage<UnsafeDestroyRangeResponse> destroyHere(
      Context context, UnsafeDestroyRangeRequest request, RpcCall call) {
    return remove(
            gate.admit(context, call),
            new RangeRemoval(encoded(request.getStartKey()), encoded(request.getEndKey()), true),
            rewrites)
        .thenApply(done -> UnsafeDestroyRangeResponse.getDefaultInstance());
  }

  /**
   * Destroys a range through the current leaders, with a limited number of retries. The region may
   * have split or merged since it was looked up, so this proceeds by key, one region at a time.
   */
  private CompletionStage<Void> destroyIn(
      KeyRange part, UnsafeDestroyRangeRequest request, RpcCall call, int attempt) {
    Optional<RegionView> view =
        regions.regions().stream()
            .filter(each -> rangeOf(each.region()).contains(part.start()))
            .findFirst();
    return destroyOnLeader(view, request, call)
        .handle(
            (response, failure) -> {
              if (failure == null && !response.hasRegionError() && response.getError().isEmpty()) {
                Bytes reached = rangeOf(view.orElseThrow().region()).end();
                KeyRange rest = new KeyRange(reached, part.end());
                return reached.isEmpty() || rest.isEmpty()
                    ? DONE
                    : destroyIn(rest, request, call, 1);
              }
              if (attempt == ATTEMPTS_MAX || call.isCancelled()) {
                return CompletableFuture.<Void>failedFuture(
                    new InvalidStoreRequestException(
                        "Failed to destroy the range from key "
                            + part.start()
                            + " onward. Retry the request. Cause: "
                            + (failure == null ? response : Async.cause(failure))));
              }
              return pause(PAUSE.multipliedBy(attempt))
                  .thenCompose(paused -> destroyIn(part, request, call, attempt + 1));
            })
        .thenCompose(Function.identity());
  }

  private CompletableFuture<Void> pause(Duration duration) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    timers.schedule(duration, () -> over.complete(null));
    return over;
  }

  private CompletionStage<UnsafeDestroyRangeResponse> destroyOnLeader(
      Optional<RegionView> view, UnsafeDestroyRangeRequest request, RpcCall call) {
    if (view.isEmpty()) {
      return CompletableFuture.failedFuture(
          new InvalidStoreRequestException(
              "The replica for this key is not running on this store, or was removed."));
    }
    Region region = view.get().region();
    if (view.get().leader().isEmpty()) {
      return CompletableFuture.failedFuture(
          new InvalidStoreRequestException(
              "No leader is known for region " + region.getId() + "."));
    }
    Peer leader = view.get().leader().get();
    Context context =
        Context.newBuilder()
            .setRegionId(region.getId())
            .setRegionEpoch(region.getRegionEpoch())
            .setPeer(leader)
            .setClusterId(request.getContext().getClusterId())
            .build();
    return view.get().isLeader()
        ? destroyHere(context, request, call)
        : forwarder.destroy(leader.getStoreId(), request.toBuilder().setContext(context).build());
  }
}
