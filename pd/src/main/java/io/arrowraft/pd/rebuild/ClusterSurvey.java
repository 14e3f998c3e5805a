package io.arrowraft.pd.rebuild;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateCopies;
import io.arrowraft.pd.tso.TimestampWindow;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pd.FenceStoreRequest;
import io.arrowraft.proto.pd.FenceStoreResponse;
import io.arrowraft.proto.pd.PdRecoveryGrpc;
import io.arrowraft.proto.pd.StateCopy;
import io.arrowraft.proto.pd.StoreSurvey;
import io.arrowraft.proto.pd.SurveyStoreRequest;
import io.arrowraft.proto.pdpb.GetMembersRequest;
import io.arrowraft.proto.pdpb.GetMembersResponse;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The state of a cluster without a placement driver, as reported by its stores.
 *
 * @param stores the stores that responded, by id
 * @param failures the reason for each address at which no store of this cluster responded
 * @param survivor the state of a surviving placement driver member
 */
public record ClusterSurvey(
    SortedMap<Long, Responder> stores,
    SortedMap<String, String> failures,
    Optional<PdState> survivor) {
  private static final RpcMethod<SurveyStoreRequest, StoreSurvey> SURVEY =
      RpcMethods.of(PdRecoveryGrpc.getSurveyStoreMethod());
  private static final RpcMethod<FenceStoreRequest, FenceStoreResponse> FENCE =
      RpcMethods.of(PdRecoveryGrpc.getFenceStoreMethod());
  private static final RpcMethod<GetMembersRequest, GetMembersResponse> GET_MEMBERS =
      RpcMethods.of(PDGrpc.getGetMembersMethod());
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(3);

  /** A store's report, and the address at which it was reached. */
  public record Responder(String address, StoreSurvey report) {}

  /**
   * Queries the given stores, and all other stores that they or the surviving member know. Changes
   * nothing.
   *
   * @return a future that fails with {@link IllegalStateException} if a given address does not
   *     respond, or if the placement driver is still serving
   */
  public static CompletableFuture<ClusterSurvey> take(
      RpcClient rpc, List<String> addresses, Optional<PdState> survivor) {
    return new ClusterSurvey(new TreeMap<>(), new TreeMap<>(), survivor)
        .query(rpc, addresses)
        .thenCompose(
            first -> {
              if (!first.failures.isEmpty()) {
                throw new IllegalStateException(
                    "These stores cannot be used: %s. Start them, or remove them from --stores."
                        .formatted(first.failures));
              }
              return first.queryRemaining(rpc);
            })
        .thenCompose(all -> all.requireNoLeader(rpc).thenApply(none -> all));
  }

  /** Returns the cluster id, or 0 if it is not known yet. */
  public long clusterId() {
    return survivor
        .map(PdState::clusterId)
        .orElseGet(() -> reports().mapToLong(StoreSurvey::getClusterId).findFirst().orElse(0));
  }

  Stream<StoreSurvey> reports() {
    return stores.values().stream().map(Responder::report);
  }

  /** Returns the most recent copy of the placement driver's state, which may be empty. */
  StateCopy newestCopy() {
    return Stream.concat(
            reports().map(report -> report.getRecord().getCopy()),
            survivor.stream().map(state -> StateCopies.of(state, lastActive(state))))
        .max(Comparator.comparingLong(StateCopy::getVersion))
        .orElseGet(StateCopy::getDefaultInstance);
  }

  /** Returns the timestamp at which a state's limit was proposed, which is ahead by one window. */
  private static long lastActive(PdState state) {
    long ahead = TimestampWindow.defaults().ahead().toMillis();
    return Timestamps.of(Math.max(0, state.timestampLimit() - ahead), 1);
  }

  /** Returns the stores that are part of the cluster and did not respond. */
  List<Store> unresponsive() {
    return newestCopy().getStoresList().stream()
        .filter(store -> store.getState() != StoreState.Tombstone)
        .filter(store -> !stores.containsKey(store.getId()))
        .toList();
  }

  /**
   * Moves all responding stores to a new generation.
   *
   * @return the highest timestamp ceiling of these stores, which no earlier generation can raise
   */
  CompletableFuture<Long> fence(RpcClient rpc, long generation) {
    RpcClient member = ClusterIdentity.of(clusterId()).attachTo(rpc);
    CompletableFuture<Long> highest = CompletableFuture.completedFuture(0L);
    for (Map.Entry<Long, Responder> store : stores.entrySet()) {
      FenceStoreRequest request =
          FenceStoreRequest.newBuilder()
              .setStoreId(store.getKey())
              .setGeneration(generation)
              .build();
      highest =
          highest.thenCombine(
              member.call(store.getValue().address(), FENCE, request, STORE_TIMEOUT),
              (ceiling, fenced) -> Math.max(ceiling, fenced.getRecord().getTimestampCeiling()));
    }
    return highest;
  }

  private CompletableFuture<ClusterSurvey> queryRemaining(RpcClient rpc) {
    List<String> addresses =
        unresponsive().stream()
            .map(Store::getAddress)
            .filter(address -> !failures.containsKey(address))
            .filter(address -> stores.values().stream().noneMatch(s -> s.address().equals(address)))
            .toList();
    return addresses.isEmpty()
        ? CompletableFuture.completedFuture(this)
        : query(rpc, addresses).thenCompose(more -> more.queryRemaining(rpc));
  }

  private CompletableFuture<ClusterSurvey> query(RpcClient rpc, List<String> addresses) {
    CompletableFuture<ClusterSurvey> result = CompletableFuture.completedFuture(this);
    for (String address : addresses) {
      CompletableFuture<StoreSurvey> call =
          rpc.call(address, SURVEY, SurveyStoreRequest.getDefaultInstance(), STORE_TIMEOUT);
      result =
          result.thenCompose(
              before -> call.handle((report, failure) -> before.with(address, report, failure)));
    }
    return result;
  }

  private ClusterSurvey with(String address, StoreSurvey report, Throwable failure) {
    ClusterSurvey next =
        new ClusterSurvey(new TreeMap<>(stores), new TreeMap<>(failures), survivor);
    if (failure != null) {
      next.failures.put(address, String.valueOf(Async.cause(failure).getMessage()));
    } else if (clusterId() != 0 && report.getClusterId() != clusterId()) {
      next.failures.put(
          address,
          "belongs to cluster %d, not to cluster %d".formatted(report.getClusterId(), clusterId()));
    } else if (stores.containsKey(report.getStore().getId())) {
      next.failures.put(address, "is another address of store " + report.getStore().getId());
    } else {
      next.stores.put(report.getStore().getId(), new Responder(address, report));
    }
    return next;
  }

  private CompletableFuture<Void> requireNoLeader(RpcClient rpc) {
    return CompletableFuture.allOf(
            newestCopy().getMembersList().stream()
                .map(member -> requireNoLeader(rpc, member.getAddress()))
                .toArray(CompletableFuture<?>[]::new))
        .thenRun(this::requireNoContact);
  }

  private CompletableFuture<Void> requireNoLeader(RpcClient rpc, String address) {
    return rpc.call(address, GET_MEMBERS, GetMembersRequest.getDefaultInstance(), MEMBER_TIMEOUT)
        .handle(
            (members, unreachable) -> {
              if (unreachable == null
                  && members.getHeader().getClusterId() == clusterId()
                  && members.hasLeader()) {
                throw new IllegalStateException(
                    ("The placement driver at %s has a leader (%s) and needs no recovery. Replace"
                            + " lost members with `arrowraft ctl member delete` and `arrowraft pd"
                            + " --join`.")
                        .formatted(address, members.getLeader().getName()));
              }
              return null;
            });
  }

  private void requireNoContact() {
    List<Long> connected =
        reports().filter(StoreSurvey::getInContact).map(each -> each.getStore().getId()).toList();
    if (!connected.isEmpty()) {
      throw new IllegalStateException(
          ("Stores %s have reached a placement driver leader within the last 10 seconds. If it has"
                  + " just failed, wait and run the command again.")
              .formatted(connected));
    }
  }
}
