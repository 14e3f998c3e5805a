package io.arrowraft.pd.service;

import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.GetAllStoresRequest;
import io.arrowraft.proto.pdpb.GetAllStoresResponse;
import io.arrowraft.proto.pdpb.GetStoreRequest;
import io.arrowraft.proto.pdpb.GetStoreResponse;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.PutStoreRequest;
import io.arrowraft.proto.pdpb.PutStoreResponse;
import io.arrowraft.proto.pdpb.ResponseHeader;
import io.arrowraft.proto.pdpb.StoreHeartbeatRequest;
import io.arrowraft.proto.pdpb.StoreHeartbeatResponse;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcAddress;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Handles the RPCs for store registration, lookup and heartbeats. */
final class StoreHandlers {
  /**
   * Time since its last heartbeat during which a store's address cannot be taken over by another
   * store. By default, this is two heartbeat intervals.
   */
  private static final Duration ALIVE_WITHIN = Duration.ofSeconds(20);

  private final LeaderState leader;
  private final TimeSource time;

  StoreHandlers(LeaderState leader, TimeSource time) {
    this.leader = leader;
    this.time = time;
  }

  void bind(PdRpcBindings bindings) {
    bindings.bootstrapped(
        PDGrpc.getGetStoreMethod(),
        GetStoreRequest::getHeader,
        header -> GetStoreResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) -> CompletableFuture.completedFuture(get(request.getStoreId(), ok)));
    bindings.bootstrapped(
        PDGrpc.getGetAllStoresMethod(),
        GetAllStoresRequest::getHeader,
        header -> GetAllStoresResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) -> CompletableFuture.completedFuture(all(request, ok)));
    bindings.bootstrapped(
        PDGrpc.getPutStoreMethod(),
        PutStoreRequest::getHeader,
        header -> PutStoreResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) -> put(request.getStore(), ok));
    bindings.bootstrapped(
        PDGrpc.getStoreHeartbeatMethod(),
        StoreHeartbeatRequest::getHeader,
        header -> StoreHeartbeatResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) -> heartbeat(request, ok));
  }

  private GetStoreResponse get(long id, ResponseHeader ok) {
    StoreStatus status =
        leader
            .stores()
            .status(id)
            .orElseThrow(
                () ->
                    new RpcException(
                        RpcStatus.UNKNOWN,
                        "invalid store ID " + Long.toUnsignedString(id) + ", not found"));
    return GetStoreResponse.newBuilder()
        .setHeader(ok)
        .setStore(toProto(status))
        .setStats(status.stats())
        .build();
  }

  private GetAllStoresResponse all(GetAllStoresRequest request, ResponseHeader ok) {
    GetAllStoresResponse.Builder response = GetAllStoresResponse.newBuilder().setHeader(ok);
    for (StoreStatus status : leader.stores().all()) {
      if (!request.getExcludeTombstoneStores()
          || status.meta().getState() != StoreState.Tombstone) {
        response.addStores(toProto(status));
      }
    }
    return response.build();
  }

  private Store toProto(StoreStatus status) {
    long lastSeenMillis = time.wallMillis() - status.silence().toMillis();
    return status.meta().toBuilder().setLastHeartbeat(lastSeenMillis * 1_000_000).build();
  }

  private CompletionStage<PutStoreResponse> put(Store store, ResponseHeader ok) {
    requireReachable(store);
    requireLabels(store);
    Optional<ResponseHeader> tombstone = tombstone(store.getId(), ok);
    if (tombstone.isPresent()) {
      return CompletableFuture.completedFuture(
          PutStoreResponse.newBuilder().setHeader(tombstone.get()).build());
    }
    return leader
        .log()
        .propose(new PdCommand.PutStore(store, inactiveStoresAt(store.getAddress())))
        .thenApply(
            result -> {
              if (result instanceof PdResult.Done) {
                leader.stores().registered(store.getId());
                leader.controller().storeStarted(store.getId());
              }
              return PutStoreResponse.newBuilder()
                  .setHeader(
                      result instanceof PdResult.Rejected rejected
                          ? Headers.error(ok.getClusterId(), ErrorType.UNKNOWN, rejected.reason())
                          : ok)
                  .build();
            });
  }

  /**
   * Validates the store's id and address, because clients are directed to that address for as long
   * as the store exists.
   */
  static void requireReachable(Store store) {
    if (store.getId() <= 0 || store.getAddress().isEmpty()) {
      throw new RpcException(RpcStatus.INVALID_ARGUMENT, "A store must have an id and an address.");
    }
    try {
      RpcAddress.parse(store.getAddress());
    } catch (IllegalArgumentException malformed) {
      throw new RpcException(
          RpcStatus.INVALID_ARGUMENT,
          "Store " + store.getId() + " has an invalid address: " + malformed.getMessage(),
          malformed);
    }
  }

  /** With strictly-match-label, requires the store's labels to be exactly the location labels. */
  private void requireLabels(Store store) {
    ScheduleConfig config = leader.scheduling().settings().config();
    if (!config.get(ClusterSettings.STRICTLY_MATCH_LABEL)) {
      return;
    }
    Set<String> wanted = new TreeSet<>(config.get(ClusterSettings.LOCATION_LABELS));
    Set<String> given = new TreeSet<>();
    store.getLabelsList().stream()
        .filter(label -> !label.getValue().isEmpty())
        .forEach(label -> given.add(label.getKey()));
    if (!given.equals(wanted)) {
      throw new RpcException(
          RpcStatus.INVALID_ARGUMENT,
          "Store %d has the labels %s, but strictly-match-label requires %s. Start the store with those labels, or change location-labels."
              .formatted(store.getId(), given, wanted));
    }
  }

  /**
   * Returns the stores registered at an address that have sent no recent heartbeat. Another store
   * may take over their address.
   */
  private List<Long> inactiveStoresAt(String address) {
    return leader.state().stores().stream()
        .filter(store -> store.getAddress().equals(address))
        .map(Store::getId)
        .filter(id -> !leader.stores().isSeenWithin(id, ALIVE_WITHIN))
        .toList();
  }

  private CompletionStage<StoreHeartbeatResponse> heartbeat(
      StoreHeartbeatRequest request, ResponseHeader ok) {
    long id = request.getStats().getStoreId();
    Optional<Store> store = leader.state().store(id);
    ResponseHeader header =
        store.isEmpty()
            ? Headers.error(
                ok.getClusterId(),
                ErrorType.UNKNOWN,
                "Store " + Long.toUnsignedString(id) + " is not registered. Call PutStore first.")
            : tombstone(id, ok).or(() -> replaced(store.get(), request, ok)).orElse(ok);
    if (!header.hasError()) {
      leader.stores().heartbeat(request.getStats());
      leader.scheduling().onHeartbeat(request.getStats());
    }
    StoreHeartbeatResponse.Builder response =
        StoreHeartbeatResponse.newBuilder()
            .setHeader(header)
            .setClusterVersion(leader.state().clusterVersion().toString());
    store.ifPresent(known -> response.setState(known.getNodeState()));
    long version = request.getStats().getDataVersion();
    return header.hasError() || version <= store.get().getDataVersion()
        ? CompletableFuture.completedFuture(response.build())
        : leader
            .log()
            .propose(new PdCommand.RaiseDataVersion(id, version))
            .thenApply(raised -> response.build());
  }

  /**
   * Returns an error if the heartbeat comes from a process other than the store's most recently
   * registered process. Such a process is running on a copy of the store's data.
   */
  private static Optional<ResponseHeader> replaced(
      Store store, StoreHeartbeatRequest request, ResponseHeader ok) {
    int registered = (int) store.getStartTimestamp();
    int reports = request.getStats().getStartTime();
    return registered == 0 || reports == 0 || registered == reports
        ? Optional.empty()
        : Optional.of(
            Headers.error(
                ok.getClusterId(),
                ErrorType.DUPLICATED_ENTRY,
                "Another process is already running as store %s at %s. This process must be stopped."
                    .formatted(Long.toUnsignedString(store.getId()), store.getAddress())));
  }

  private Optional<ResponseHeader> tombstone(long id, ResponseHeader ok) {
    return StoreLifecycle.isRemoved(leader, id)
        ? Optional.of(
            Headers.error(
                ok.getClusterId(),
                ErrorType.STORE_TOMBSTONE,
                "Store " + Long.toUnsignedString(id) + " has been removed from the cluster."))
        : Optional.empty();
  }
}
