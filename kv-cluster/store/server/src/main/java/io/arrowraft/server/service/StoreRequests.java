package io.arrowraft.server.service;

import io.arrowraft.proto.kvrpcpb.BroadcastTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.BroadcastTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.GetHealthFeedbackRequest;
import io.arrowraft.proto.kvrpcpb.GetHealthFeedbackResponse;
import io.arrowraft.proto.kvrpcpb.HealthFeedback;
import io.arrowraft.proto.kvrpcpb.StoreSafeTSRequest;
import io.arrowraft.proto.kvrpcpb.StoreSafeTSResponse;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.flow.SlowScore;
import io.arrowraft.server.region.RegionStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** Handles store-level requests, which are independent of any region. */
final class StoreRequests {
  private final RegionStore regions;
  private final SlowScore slowness;
  private final AtomicLong feedback;

  StoreRequests(RegionStore regions, SlowScore slowness, TimeSource time) {
    this.regions = regions;
    this.slowness = slowness;
    this.feedback = new AtomicLong(time.wallMillis());
  }

  /**
   * Returns the timestamp below which no transaction can commit any more. This is the GC safe
   * point, because garbage collection resolves all earlier locks. Any replica can serve reads at
   * later timestamps too.
   */
  CompletionStage<StoreSafeTSResponse> safeTs(StoreSafeTSRequest request, RpcCall call) {
    return CompletableFuture.completedFuture(
        StoreSafeTSResponse.newBuilder().setSafeTs(regions.safePoint()).build());
  }

  /**
   * Returns the store's slow score. Clients check it before sending reads to a previously slow
   * store again.
   */
  CompletionStage<GetHealthFeedbackResponse> health(
      GetHealthFeedbackRequest request, RpcCall call) {
    return CompletableFuture.completedFuture(
        GetHealthFeedbackResponse.newBuilder()
            .setHealthFeedback(
                HealthFeedback.newBuilder()
                    .setStoreId(regions.storeId())
                    .setFeedbackSeqNo(feedback.incrementAndGet())
                    .setSlowScore(slowness.score()))
            .build());
  }

  /**
   * Ignores a transaction status broadcast. It is only an optimization: a client that encounters a
   * lock checks the primary key anyway.
   */
  CompletionStage<BroadcastTxnStatusResponse> hint(
      BroadcastTxnStatusRequest request, RpcCall call) {
    return CompletableFuture.completedFuture(BroadcastTxnStatusResponse.getDefaultInstance());
  }
}
