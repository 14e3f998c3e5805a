package io.arrowraft.pd.unsaferecovery;

import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.store.InspectReplicasRequest;
import io.arrowraft.proto.store.InspectReplicasResponse;
import io.arrowraft.proto.store.RebuildRegionsRequest;
import io.arrowraft.proto.store.RebuildRegionsResponse;
import io.arrowraft.proto.store.ReplicaReport;
import io.arrowraft.proto.store.StoreAdminGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Sends recovery requests to the stores. All futures complete on the event loop. */
record SurvivingStores(LeaderState leader, RpcClient client, EventLoop loop, Set<Long> failed) {
  private static final RpcMethod<InspectReplicasRequest, InspectReplicasResponse> INSPECT =
      RpcMethods.of(StoreAdminGrpc.getInspectReplicasMethod());
  private static final RpcMethod<RebuildRegionsRequest, RebuildRegionsResponse> REBUILD =
      RpcMethods.of(StoreAdminGrpc.getRebuildRegionsMethod());

  /** Shorter than the timeout of a forwarded HTTP request, which waits for a dry run. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  /** Returns the stores that have not failed, those that may lead regions first. */
  List<StoreStatus> all() {
    return leader.stores().all().stream()
        .filter(store -> store.isPresent() && !failed.contains(store.id()))
        .sorted(Comparator.comparing(StoreStatus::isColumnar).thenComparing(s -> !s.isUp()))
        .toList();
  }

  /**
   * Collects the report of every surviving store.
   *
   * @param round 0 for a dry run
   * @param fence the peer ids of the replicas to fence first, by store
   */
  CompletableFuture<Map<Long, List<ReplicaReport>>> inspect(
      long round, Map<Long, Set<Long>> fence) {
    Map<Long, CompletableFuture<InspectReplicasResponse>> calls = new LinkedHashMap<>();
    for (StoreStatus store : all()) {
      InspectReplicasRequest request =
          InspectReplicasRequest.newBuilder()
              .setStoreId(store.id())
              .setRound(round)
              .addAllFencePeerIds(fence.getOrDefault(store.id(), Set.of()))
              .build();
      calls.put(store.id(), call(store, INSPECT, request));
    }
    return CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(
            none -> {
              Map<Long, List<ReplicaReport>> reports = new LinkedHashMap<>();
              calls.forEach((store, call) -> reports.put(store, call.join().getReplicasList()));
              return reports;
            });
  }

  CompletableFuture<RebuildRegionsResponse> rebuild(long storeId, RebuildRegionsRequest request) {
    return call(leader.stores().status(storeId).orElseThrow(), REBUILD, request);
  }

  /** Fails if a supposedly failed store responds. It may be running without sending heartbeats. */
  CompletableFuture<Void> requireNoResponse(StoreStatus store) {
    InspectReplicasRequest request =
        InspectReplicasRequest.newBuilder().setStoreId(store.id()).build();
    return Async.on(loop, client.call(store.meta().getAddress(), INSPECT, request, PROBE_TIMEOUT))
        .handle(
            (response, failure) -> {
              if (failure == null) {
                throw new IllegalArgumentException(
                    "Store %d has not failed: it responds at %s. Omit it, or stop it for good."
                        .formatted(store.id(), store.meta().getAddress()));
              }
              return null;
            });
  }

  private <Q, R> CompletableFuture<R> call(StoreStatus store, RpcMethod<Q, R> method, Q request) {
    return Async.on(loop, client.call(store.meta().getAddress(), method, request, TIMEOUT))
        .exceptionally(
            failure -> {
              Throwable cause = Async.cause(failure);
              throw new IllegalArgumentException(
                  "Store %d at %s cannot take part in the recovery: %s %s"
                      .formatted(
                          store.id(),
                          store.meta().getAddress(),
                          String.valueOf(cause.getMessage()).replaceFirst("\\.?$", "."),
                          remedy(cause)),
                  cause);
            });
  }

  private static String remedy(Throwable failure) {
    RpcStatus status = failure instanceof RpcException rpc ? rpc.status() : RpcStatus.UNKNOWN;
    return switch (status) {
      case UNIMPLEMENTED -> "Upgrade it first.";
      case UNAVAILABLE, DEADLINE_EXCEEDED, NOT_FOUND ->
          "Start it, or list it as failed if its data is lost for good.";
      default -> "Retry later.";
    };
  }
}
