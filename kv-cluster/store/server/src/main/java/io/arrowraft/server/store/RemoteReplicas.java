package io.arrowraft.server.store;

import com.google.protobuf.ByteString;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.stale.CloseTimestampRequest;
import io.arrowraft.proto.stale.CloseTimestampResponse;
import io.arrowraft.proto.store.CheckConsistencyRequest;
import io.arrowraft.proto.store.HandOverRegionRequest;
import io.arrowraft.proto.store.HandOverRegionResponse;
import io.arrowraft.proto.store.HasMergedRequest;
import io.arrowraft.proto.store.HasMergedResponse;
import io.arrowraft.proto.store.ListChunksRequest;
import io.arrowraft.proto.store.ListChunksResponse;
import io.arrowraft.proto.store.RegionHashAtRequest;
import io.arrowraft.proto.store.RegionHashAtResponse;
import io.arrowraft.proto.store.ReportRemovedChunksRequest;
import io.arrowraft.proto.store.StorePing;
import io.arrowraft.raft.grpc.RaftAddressResolver;
import io.arrowraft.runtime.rpc.RoundTrips;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.server.consistency.ReplicaHash;
import io.arrowraft.server.peer.OtherReplicas;
import io.arrowraft.server.stale.ClosedTimestamps;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** A client for the admin service of other stores. */
final class RemoteReplicas implements OtherReplicas {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(60);

  private final RpcClient client;
  private final RaftAddressResolver addresses;

  RemoteReplicas(RpcClient client, RaftAddressResolver addresses) {
    this.client = client;
    this.addresses = addresses;
  }

  @Override
  public CompletionStage<ReplicaHash> hashAt(Peer replica, long regionId, long index) {
    RegionHashAtRequest request =
        RegionHashAtRequest.newBuilder()
            .setRegionId(regionId)
            .setPeerId(replica.getId())
            .setIndex(index)
            .build();
    return addresses
        .addressOf(replica.getStoreId())
        .thenCompose(
            address -> client.call(address, StoreAdminService.REGION_HASH_AT, request, TIMEOUT))
        .thenApply(RemoteReplicas::hash);
  }

  @Override
  public CompletionStage<Boolean> hasMerged(long storeId, long regionId) {
    HasMergedRequest request = HasMergedRequest.newBuilder().setRegionId(regionId).build();
    return addresses
        .addressOf(storeId)
        .thenCompose(
            address -> client.call(address, StoreAdminService.HAS_MERGED, request, TIMEOUT))
        .thenApply(HasMergedResponse::getMerged);
  }

  @Override
  public CompletionStage<Void> requestCheck(long storeId, long regionId) {
    CheckConsistencyRequest request =
        CheckConsistencyRequest.newBuilder().setRegionId(regionId).build();
    return addresses
        .addressOf(storeId)
        .thenCompose(
            address ->
                client.call(address, StoreAdminService.CHECK_CONSISTENCY, request, CHECK_TIMEOUT))
        .thenApply(response -> null);
  }

  @Override
  public CompletionStage<Boolean> requestLeaderTransfer(
      long storeId, long regionId, long successor) {
    HandOverRegionRequest request =
        HandOverRegionRequest.newBuilder().setRegionId(regionId).setPeerId(successor).build();
    return addresses
        .addressOf(storeId)
        .thenCompose(address -> client.call(address, StoreAdminService.HAND_OVER, request, TIMEOUT))
        .thenApply(HandOverRegionResponse::getBegun);
  }

  CompletionStage<CloseTimestampResponse> closeTimestamp(
      long storeId, CloseTimestampRequest request) {
    return addresses
        .addressOf(storeId)
        .thenCompose(address -> client.call(address, ClosedTimestamps.CLOSE, request, TIMEOUT));
  }

  CompletionStage<StorePing> ping(long storeId) {
    return addresses
        .addressOf(storeId)
        .thenCompose(
            address ->
                client.call(
                    address,
                    StoreReportService.PING,
                    StorePing.getDefaultInstance(),
                    RoundTrips.TIMEOUT));
  }

  CompletionStage<ListChunksResponse> listChunks(long storeId, ListChunksRequest request) {
    return addresses
        .addressOf(storeId)
        .thenCompose(
            address -> client.call(address, StoreReportService.LIST_CHUNKS, request, TIMEOUT));
  }

  CompletionStage<Void> reportRemovedChunks(long storeId, long regionId, TableScan table) {
    ReportRemovedChunksRequest request =
        ReportRemovedChunksRequest.newBuilder()
            .setRegionId(regionId)
            .setScan(ByteString.copyFrom(PlanCodec.encode(PlanRequest.of(Plan.of(table)))))
            .build();
    return addresses
        .addressOf(storeId)
        .thenCompose(
            address -> client.call(address, StoreReportService.REMOVED_CHUNKS, request, TIMEOUT))
        .thenApply(response -> null);
  }

  private static ReplicaHash hash(RegionHashAtResponse response) {
    return new ReplicaHash(
        switch (response.getState()) {
          case HASH_KNOWN -> ReplicaHash.State.KNOWN;
          case HASH_PENDING -> ReplicaHash.State.PENDING;
          case HASH_DAMAGED -> ReplicaHash.State.DAMAGED;
          case HASH_UNKNOWN, UNRECOGNIZED -> ReplicaHash.State.UNKNOWN;
        },
        response.getHash());
  }
}
