package io.arrowraft.server.gc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.kvrpcpb.CheckSecondaryLocksRequest;
import io.arrowraft.proto.kvrpcpb.CheckSecondaryLocksResponse;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.raft.grpc.RaftAddressResolver;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Sends client-protocol requests to the leaders of other regions, on this store or another. Does
 * not retry: after any failure, the caller must restart its operation later. Thread-safe.
 */
final class StoreCalls {
  private static final RpcMethod<CheckTxnStatusRequest, CheckTxnStatusResponse> STATUS =
      RpcMethods.of(TikvGrpc.getKvCheckTxnStatusMethod());
  private static final RpcMethod<CheckSecondaryLocksRequest, CheckSecondaryLocksResponse>
      SECONDARIES = RpcMethods.of(TikvGrpc.getKvCheckSecondaryLocksMethod());

  private final PdClient pd;
  private final RaftAddressResolver addresses;
  private final RpcClient client;
  private final Duration timeout;

  StoreCalls(PdClient pd, RaftAddressResolver addresses, RpcClient client, Duration timeout) {
    this.pd = pd;
    this.addresses = addresses;
    this.client = client;
    this.timeout = timeout;
  }

  /** Fetches a current timestamp from the placement driver. */
  CompletionStage<Long> now() {
    return pd.timestamp().thenApply(timestamp -> timestamp.value());
  }

  /**
   * Sends {@code CheckTxnStatus} to the region that holds a transaction's primary key.
   *
   * @param request the request, without its region context
   */
  CompletionStage<CheckTxnStatusResponse> status(CheckTxnStatusRequest.Builder request) {
    return regionOf(Bytes.wrap(request.getPrimaryKey().toByteArray()))
        .thenCompose(region -> send(region, STATUS, context -> request.setContext(context).build()))
        .thenApply(
            response -> {
              requireNoRegionError(response.hasRegionError(), response.getRegionError());
              return response;
            });
  }

  /**
   * Sends {@code CheckSecondaryLocks} to every region that holds one of the keys, and returns one
   * response per region.
   */
  CompletionStage<List<CheckSecondaryLocksResponse>> secondaries(
      List<ByteString> keys, long startTs) {
    TreeSet<Bytes> wanted = new TreeSet<>();
    keys.forEach(key -> wanted.add(Bytes.wrap(key.toByteArray())));
    TreeMap<Long, RegionKeys> byRegion = new TreeMap<>();
    CompletionStage<Void> grouped = CompletableFuture.completedFuture(null);
    for (Bytes key : wanted) {
      grouped =
          grouped
              .thenCompose(before -> regionOf(key))
              .thenAccept(
                  region ->
                      byRegion
                          .computeIfAbsent(
                              region.id(), id -> new RegionKeys(region, new ArrayList<>()))
                          .keys()
                          .add(key));
    }
    List<CheckSecondaryLocksResponse> responses = new ArrayList<>();
    return grouped
        .thenCompose(all -> checkEachRegion(new ArrayList<>(byRegion.values()), startTs, responses))
        .thenApply(all -> responses);
  }

  private record RegionKeys(PdRegion region, List<Bytes> keys) {}

  private CompletionStage<Void> checkEachRegion(
      List<RegionKeys> regions, long startTs, List<CheckSecondaryLocksResponse> responses) {
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (RegionKeys regionKeys : regions) {
      done =
          done.thenCompose(before -> checkSecondaries(regionKeys, startTs))
              .thenAccept(
                  response -> {
                    requireNoRegionError(response.hasRegionError(), response.getRegionError());
                    responses.add(response);
                  });
    }
    return done;
  }

  private CompletionStage<CheckSecondaryLocksResponse> checkSecondaries(
      RegionKeys regionKeys, long startTs) {
    return send(
        regionKeys.region(),
        SECONDARIES,
        context ->
            CheckSecondaryLocksRequest.newBuilder()
                .setContext(context)
                .setStartVersion(startTs)
                .addAllKeys(regionKeys.keys().stream().map(StoreCalls::wire).toList())
                .build());
  }

  private CompletionStage<PdRegion> regionOf(Bytes key) {
    return pd.region(Bytes.wrap(Memcomparable.encode(key)))
        .thenApply(
            found ->
                found.orElseThrow(
                    () ->
                        new RpcException(
                            RpcStatus.UNAVAILABLE, "No region was found for key " + key)));
  }

  private <Q, R> CompletionStage<R> send(
      PdRegion region, RpcMethod<Q, R> method, Function<Context, Q> request) {
    Peer leader =
        region
            .leader()
            .orElseThrow(
                () ->
                    new RpcException(
                        RpcStatus.UNAVAILABLE, "No leader is known for region " + region.id()));
    Context context =
        Context.newBuilder()
            .setRegionId(region.id())
            .setRegionEpoch(region.meta().getRegionEpoch())
            .setPeer(leader)
            .build();
    return addresses
        .addressOf(leader.getStoreId())
        .thenCompose(address -> client.call(address, method, request.apply(context), timeout));
  }

  private static void requireNoRegionError(boolean failed, Object error) {
    if (failed) {
      throw new RpcException(
          RpcStatus.UNAVAILABLE, "The request failed with a region error: " + error);
    }
  }

  static ByteString wire(Bytes key) {
    return UnsafeByteOperations.unsafeWrap(key.unsafeArray());
  }
}
