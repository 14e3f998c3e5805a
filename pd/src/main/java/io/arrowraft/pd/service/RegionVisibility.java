package io.arrowraft.pd.service;

import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.grants.GrantsGrpc;
import io.arrowraft.proto.grants.HiddenRangesRequest;
import io.arrowraft.proto.grants.HiddenRangesResponse;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.security.Role;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Determines the {@link VisibleRegions} of a caller. The placement driver cannot read grants, so it
 * queries a store for each request of a restricted client. Confined to the event loop.
 */
final class RegionVisibility {
  private static final RpcMethod<HiddenRangesRequest, HiddenRangesResponse> HIDDEN_RANGES =
      RpcMethods.of(GrantsGrpc.getHiddenRangesMethod());
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final LeaderState leader;
  private final RpcClient client;
  private final EventLoop loop;

  /** Selects the store to query, and advances when that store fails. */
  private int turn;

  RegionVisibility(LeaderState leader, RpcClient client, EventLoop loop) {
    this.leader = leader;
    this.client = client;
    this.loop = loop;
  }

  /** Completes on the event loop, and at once unless grants apply to the caller. */
  CompletableFuture<VisibleRegions> of(RpcCall call) {
    List<Store> enforcing =
        call.caller().may(Role.ADMINISTRATOR)
            ? List.of()
            : leader.state().stores().stream().filter(StoreStatus::enforcesGrants).toList();
    if (enforcing.isEmpty()) {
      return CompletableFuture.completedFuture(new VisibleRegions(leader.regions(), List.of()));
    }
    int mine = turn;
    Store store = enforcing.get(Math.floorMod(mine, enforcing.size()));
    HiddenRangesRequest request =
        HiddenRangesRequest.newBuilder().setUser(call.caller().certificate()).build();
    return Async.on(loop, client.call(store.getAddress(), HIDDEN_RANGES, request, TIMEOUT))
        .handle(
            (response, failure) -> {
              if (failure != null) {
                turn = Math.max(turn, mine + 1);
                throw new RpcException(
                    RpcStatus.UNAVAILABLE,
                    "Store %d did not return the grants, so regions cannot be located. Retry later. Cause: %s"
                        .formatted(store.getId(), Async.cause(failure).getMessage()));
              }
              return new VisibleRegions(leader.regions(), response.getRangesList());
            });
  }
}
