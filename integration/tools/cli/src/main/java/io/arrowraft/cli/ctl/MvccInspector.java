package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.MvccGetByKeyRequest;
import io.arrowraft.proto.kvrpcpb.MvccGetByKeyResponse;
import io.arrowraft.proto.kvrpcpb.MvccGetByStartTsRequest;
import io.arrowraft.proto.kvrpcpb.MvccGetByStartTsResponse;
import io.arrowraft.proto.kvrpcpb.MvccInfo;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Queries region leaders for MVCC information. Retries for a limited time after a region error,
 * such as when the region has moved.
 */
final class MvccInspector implements AutoCloseable {
  private static final RpcMethod<MvccGetByKeyRequest, MvccGetByKeyResponse> BY_KEY =
      RpcMethods.of(TikvGrpc.getMvccGetByKeyMethod());
  private static final RpcMethod<MvccGetByStartTsRequest, MvccGetByStartTsResponse> BY_START =
      RpcMethods.of(TikvGrpc.getMvccGetByStartTsMethod());

  /** The RPC timeout. It is long because a lookup by transaction scans the whole region. */
  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private final CtlRequests pd;
  private final GrpcRpcClient stores;
  private final Map<Long, String> addresses = new HashMap<>();

  MvccInspector(CtlRequests pd) {
    this.pd = pd;
    this.stores = new GrpcRpcClient("ctl", pd.transport());
  }

  /** A key with its region and MVCC information. */
  record Found(long region, ByteString key, MvccInfo info) {}

  /** Returns the MVCC information of a key. */
  Found of(ByteString key, Supplier<JsonNode> region) {
    return withRetries(
        region,
        location -> {
          MvccGetByKeyResponse response =
              call(
                  location,
                  BY_KEY,
                  MvccGetByKeyRequest.newBuilder()
                      .setContext(location.context())
                      .setKey(key)
                      .build());
          return new Reply<>(
              response.hasRegionError() ? Optional.of(response.getRegionError()) : Optional.empty(),
              response.getError(),
              new Found(location.id(), key, response.getInfo()));
        });
  }

  /** Returns a key in the region that the transaction has locked or written, if there is one. */
  Optional<Found> ofTransaction(long startTs, Supplier<JsonNode> region) {
    return withRetries(
        region,
        location -> {
          MvccGetByStartTsResponse response =
              call(
                  location,
                  BY_START,
                  MvccGetByStartTsRequest.newBuilder()
                      .setContext(location.context())
                      .setStartTs(startTs)
                      .build());
          return new Reply<>(
              response.hasRegionError() ? Optional.of(response.getRegionError()) : Optional.empty(),
              response.getError(),
              response.hasInfo()
                  ? Optional.of(new Found(location.id(), response.getKey(), response.getInfo()))
                  : Optional.empty());
        });
  }

  private record RegionLocation(long id, Context context, String address) {}

  private record Reply<T>(Optional<Error> regionError, String error, T value) {}

  private <T> T withRetries(Supplier<JsonNode> region, Function<RegionLocation, Reply<T>> lookup) {
    long until = System.nanoTime() + RETRY_TIMEOUT.toNanos();
    while (true) {
      RegionLocation location = location(region.get());
      Reply<T> reply = lookup.apply(location);
      if (!reply.error().isEmpty()) {
        throw new IllegalStateException(
            "The store at " + location.address() + " returned an error: " + reply.error());
      }
      if (reply.regionError().isEmpty()) {
        return reply.value();
      }
      if (System.nanoTime() > until) {
        throw new IllegalStateException(
            "Region %d still returned a region error after retries, on the store at %s: %s"
                .formatted(
                    location.id(), location.address(), reply.regionError().get().getMessage()));
      }
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    }
  }

  private RegionLocation location(JsonNode region) {
    if (region.isNull() || region.isMissingNode()) {
      throw new IllegalStateException("The region was not found.");
    }
    JsonNode leader = region.path("leader");
    if (!leader.has("store_id")) {
      throw new IllegalStateException(
          "Region " + region.path("id").asText() + " currently has no leader.");
    }
    return new RegionLocation(
        region.path("id").asLong(),
        Context.newBuilder()
            .setRegionId(region.path("id").asLong())
            .setRegionEpoch(
                RegionEpoch.newBuilder()
                    .setConfVer(region.at("/epoch/conf_ver").asLong())
                    .setVersion(region.at("/epoch/version").asLong()))
            .setPeer(
                Peer.newBuilder()
                    .setId(leader.path("id").asLong())
                    .setStoreId(leader.path("store_id").asLong()))
            .build(),
        addresses.computeIfAbsent(
            leader.path("store_id").asLong(),
            id -> pd.get("/store/" + id).at("/store/address").asText()));
  }

  private <Q, R> R call(RegionLocation location, RpcMethod<Q, R> method, Q request) {
    try {
      return stores
          .call(location.address(), method, request, RPC_TIMEOUT)
          .toCompletableFuture()
          .join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RpcException rpcFailure) {
        throw new IllegalStateException(
            "The request to the store at "
                + location.address()
                + " failed: "
                + rpcFailure.getMessage(),
            rpcFailure);
      }
      throw failed;
    }
  }

  @Override
  public void close() {
    stores.close();
  }
}
