package io.arrowraft.pd.unsaferecovery;

import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.service.RecoveryHistory;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.pd.PdRecoveryGrpc;
import io.arrowraft.proto.pd.StoreSurvey;
import io.arrowraft.proto.pd.SurveyStoreRequest;
import io.arrowraft.proto.store.InspectReplicasRequest;
import io.arrowraft.proto.store.InspectReplicasResponse;
import io.arrowraft.proto.store.RebuildRegionsRequest;
import io.arrowraft.proto.store.RebuildRegionsResponse;
import io.arrowraft.proto.store.ReplicaReport;
import io.arrowraft.proto.store.StoreAdminGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.ProtocolVersion;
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
  private static final RpcMethod<SurveyStoreRequest, StoreSurvey> SURVEY =
      RpcMethods.of(PdRecoveryGrpc.getSurveyStoreMethod());

  /** Stores fetch the copy of the state once a second. */
  private static final Duration COPY_POLL_INTERVAL = Duration.ofMillis(500);

  private static final int COPY_POLLS_MAX = 20;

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

  /**
   * Waits until every surviving store has persisted the history, and thus also the earlier removal
   * of the failed stores. A placement driver that is rebuilt from any of them then knows both.
   */
  CompletableFuture<Void> awaitCopies(RecoveryHistory history) {
    if (!leader.state().clusterVersion().isAtLeast(ProtocolVersion.KEEPS_RECOVERY_RECORDS)) {
      return CompletableFuture.completedFuture(null);
    }
    return CompletableFuture.allOf(
        all().stream()
            .map(store -> awaitCopy(store, history, COPY_POLLS_MAX))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> awaitCopy(StoreStatus store, RecoveryHistory history, int polls) {
    return call(store, SURVEY, SurveyStoreRequest.getDefaultInstance())
        .thenCompose(
            survey -> {
              if (history.isContainedIn(survey.getRecord().getCopy())) {
                return CompletableFuture.completedFuture(null);
              }
              if (polls == 1) {
                throw new IllegalStateException(
                    ("Store %d has not fetched the record of this recovery. Check that it can reach"
                            + " the placement driver.")
                        .formatted(store.id()));
              }
              CompletableFuture<Void> pause = new CompletableFuture<>();
              loop.schedule(COPY_POLL_INTERVAL, () -> pause.complete(null));
              return pause.thenCompose(none -> awaitCopy(store, history, polls - 1));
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
