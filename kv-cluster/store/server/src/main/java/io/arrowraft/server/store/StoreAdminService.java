package io.arrowraft.server.store;

import io.arrowraft.proto.store.CheckConsistencyRequest;
import io.arrowraft.proto.store.CheckConsistencyResponse;
import io.arrowraft.proto.store.HandOverRegionRequest;
import io.arrowraft.proto.store.HandOverRegionResponse;
import io.arrowraft.proto.store.HasMergedRequest;
import io.arrowraft.proto.store.HasMergedResponse;
import io.arrowraft.proto.store.HashState;
import io.arrowraft.proto.store.ListRegionsRequest;
import io.arrowraft.proto.store.ListRegionsResponse;
import io.arrowraft.proto.store.MergeRegionRequest;
import io.arrowraft.proto.store.MergeRegionResponse;
import io.arrowraft.proto.store.RegionHashAtRequest;
import io.arrowraft.proto.store.RegionHashAtResponse;
import io.arrowraft.proto.store.RegionHashRequest;
import io.arrowraft.proto.store.RegionHashResponse;
import io.arrowraft.proto.store.RegionReplica;
import io.arrowraft.proto.store.ReplicaDigest;
import io.arrowraft.proto.store.StoreAdminGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.server.consistency.ConsistencyReport;
import io.arrowraft.server.consistency.ReplicaHash;
import io.arrowraft.server.peer.StoreRegions;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionHash;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.region.UndeterminedResultException;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The admin RPC service, which lets operators and tests inspect and manage a store's replicas. */
final class StoreAdminService {
  private static final RpcMethod<RegionHashRequest, RegionHashResponse> REGION_HASH =
      RpcMethods.of(StoreAdminGrpc.getRegionHashMethod());
  static final RpcMethod<ListRegionsRequest, ListRegionsResponse> LIST_REGIONS =
      RpcMethods.of(StoreAdminGrpc.getListRegionsMethod());

  static final RpcMethod<RegionHashAtRequest, RegionHashAtResponse> REGION_HASH_AT =
      RpcMethods.of(StoreAdminGrpc.getRegionHashAtMethod());
  static final RpcMethod<CheckConsistencyRequest, CheckConsistencyResponse> CHECK_CONSISTENCY =
      RpcMethods.of(StoreAdminGrpc.getCheckConsistencyMethod());

  static final RpcMethod<HasMergedRequest, HasMergedResponse> HAS_MERGED =
      RpcMethods.of(StoreAdminGrpc.getHasMergedMethod());

  static final RpcMethod<HandOverRegionRequest, HandOverRegionResponse> HAND_OVER =
      RpcMethods.of(StoreAdminGrpc.getHandOverRegionMethod());

  private static final RpcMethod<MergeRegionRequest, MergeRegionResponse> MERGE_REGION =
      RpcMethods.of(StoreAdminGrpc.getMergeRegionMethod());

  private StoreAdminService() {}

  static RpcService of(StoreRegions store) {
    RegionStore regions = store.regions();
    return RpcService.named(REGION_HASH.service())
        .unary(
            REGION_HASH_AT,
            (request, call) ->
                CompletableFuture.completedFuture(
                    hashAt(
                        store.hashAt(
                            request.getRegionId(), request.getPeerId(), request.getIndex()))))
        .unary(
            CHECK_CONSISTENCY,
            (request, call) -> compared(store.checkConsistency(request.getRegionId())))
        .unary(
            HAS_MERGED,
            (request, call) ->
                store
                    .hasMerged(request.getRegionId())
                    .thenApply(merged -> HasMergedResponse.newBuilder().setMerged(merged).build()))
        .unary(
            HAND_OVER,
            (request, call) ->
                store
                    .transferLeader(request.getRegionId(), request.getPeerId())
                    .thenApply(
                        begun -> HandOverRegionResponse.newBuilder().setBegun(begun).build()))
        .unary(
            RpcMethods.of(StoreAdminGrpc.getInspectReplicasMethod()),
            (request, call) -> store.recovery().inspect(request))
        .unary(
            RpcMethods.of(StoreAdminGrpc.getRebuildRegionsMethod()),
            (request, call) -> store.recovery().rebuild(request))
        .unary(MERGE_REGION, (request, call) -> merge(store, request))
        .unary(REGION_HASH, (request, call) -> hash(regions, request.getRegionId()))
        .unary(LIST_REGIONS, (request, call) -> CompletableFuture.completedFuture(list(regions)))
        .build();
  }

  private static CompletableFuture<RegionHashResponse> hash(RegionStore regions, long regionId) {
    CompletableFuture<RegionHashResponse> result = new CompletableFuture<>();
    regions
        .regionHash(regionId)
        .whenComplete(
            (hash, failure) -> {
              if (failure == null) {
                result.complete(found(hash));
              } else if (Async.cause(failure) instanceof RegionErrorException absent) {
                result.complete(
                    RegionHashResponse.newBuilder().setError(absent.getMessage()).build());
              } else {
                result.completeExceptionally(Async.cause(failure));
              }
            });
    return result;
  }

  private static CompletableFuture<MergeRegionResponse> merge(
      StoreRegions store, MergeRegionRequest request) {
    return store
        .merge(request.getRegionId(), request.getTarget())
        .thenApply(
            problem -> MergeRegionResponse.newBuilder().setError(problem.orElse("")).build());
  }

  private static RegionHashAtResponse hashAt(ReplicaHash hash) {
    return RegionHashAtResponse.newBuilder().setState(stateOf(hash)).setHash(hash.hash()).build();
  }

  private static HashState stateOf(ReplicaHash hash) {
    return switch (hash.state()) {
      case KNOWN -> HashState.HASH_KNOWN;
      case PENDING -> HashState.HASH_PENDING;
      case DAMAGED -> HashState.HASH_DAMAGED;
      case UNKNOWN -> HashState.HASH_UNKNOWN;
    };
  }

  /**
   * Converts the outcome of a consistency check to a response. The check is triggered by a log
   * entry that can be lost in a leader change; the response then tells the caller to retry.
   */
  static CompletableFuture<CheckConsistencyResponse> compared(
      CompletionStage<ConsistencyReport> comparison) {
    CompletableFuture<CheckConsistencyResponse> result = new CompletableFuture<>();
    comparison.whenComplete(
        (report, failure) -> {
          if (failure == null) {
            result.complete(describe(report));
          } else if (Async.cause(failure) instanceof RegionErrorException rejected) {
            result.complete(
                CheckConsistencyResponse.newBuilder()
                    .setError(rejected.getMessage())
                    .setLeader(rejected.error().getNotLeader().getLeader())
                    .build());
          } else if (Async.cause(failure) instanceof UndeterminedResultException lost) {
            result.complete(
                CheckConsistencyResponse.newBuilder()
                    .setError(
                        "The consistency check did not start in time. Retry it. Cause: "
                            + lost.getMessage())
                    .build());
          } else {
            result.completeExceptionally(Async.cause(failure));
          }
        });
    return result;
  }

  private static CheckConsistencyResponse describe(ConsistencyReport report) {
    CheckConsistencyResponse.Builder response =
        CheckConsistencyResponse.newBuilder()
            .setIndex(report.index())
            .setVerdict(report.verdict().name().toLowerCase(Locale.ROOT));
    report
        .hashes()
        .forEach(
            (peer, hash) ->
                response.addReplicas(
                    ReplicaDigest.newBuilder()
                        .setPeer(peer)
                        .setState(stateOf(hash))
                        .setHash(hash.hash())));
    return response.build();
  }

  private static RegionHashResponse found(RegionHash hash) {
    return RegionHashResponse.newBuilder()
        .setRegion(hash.region())
        .setAppliedIndex(hash.appliedIndex())
        .setHash(hash.hash())
        .setKeys(hash.keys())
        .build();
  }

  private static ListRegionsResponse list(RegionStore regions) {
    ListRegionsResponse.Builder response =
        ListRegionsResponse.newBuilder().setStoreId(regions.storeId());
    for (RegionView view : regions.regions()) {
      RegionReplica.Builder replica =
          RegionReplica.newBuilder()
              .setRegion(view.region())
              .setPeer(view.peer())
              .setTerm(view.term())
              .setAppliedIndex(view.appliedIndex())
              .setApproximateBytes(view.approximateBytes())
              .setApproximateKeys(view.approximateKeys());
      view.leader().ifPresent(replica::setLeader);
      response.addReplicas(replica);
    }
    return response.build();
  }
}
