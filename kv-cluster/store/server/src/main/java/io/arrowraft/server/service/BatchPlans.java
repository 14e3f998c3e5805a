package io.arrowraft.server.service;

import io.arrowraft.proto.coprocessor.BatchRequest;
import io.arrowraft.proto.coprocessor.BatchResponse;
import io.arrowraft.proto.coprocessor.RegionInfo;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Executes one plan over several regions of this store, sequentially, with one response per region.
 * The next region starts only when the receiver is ready, so at most one response is buffered. A
 * region that has moved is returned for the client to retry. Any other error in a region ends the
 * call.
 */
final class BatchPlans implements RpcReceiver<BatchRequest> {
  /** Executes the plan in one region. */
  @FunctionalInterface
  interface InRegion {
    CompletionStage<Response> execute(Request request, RpcCall call);
  }

  private final InRegion plans;
  private final RpcStream<BatchResponse> responses;
  private final RpcCall call;
  private BatchRequest request;
  private int next;
  private boolean busy;
  private boolean ended;

  BatchPlans(InRegion plans, RpcStream<BatchResponse> responses, RpcCall call) {
    this.plans = plans;
    this.responses = responses;
    this.call = call;
    // Request two messages, so that the client's half-close is delivered without another request.
    responses.request(2);
  }

  @Override
  public void onMessage(BatchRequest message) {
    synchronized (this) {
      if (request != null) {
        end(
            new RpcException(
                RpcStatus.INVALID_ARGUMENT, "The call must contain exactly one request."));
        return;
      }
      request = message;
    }
    advance();
  }

  @Override
  public void onComplete() {
    synchronized (this) {
      if (request == null) {
        end(new RpcException(RpcStatus.INVALID_ARGUMENT, "The call ended without a request."));
      }
    }
  }

  @Override
  public void onError(RpcException failure) {
    synchronized (this) {
      ended = true;
    }
  }

  @Override
  public void onReady() {
    advance();
  }

  /**
   * Runs the plan in successive regions until a response is pending or the receiver is not ready.
   * Loops instead of recursing, because responses may be available immediately.
   */
  private void advance() {
    for (Request one = begin(); one != null; one = begin()) {
      CompletableFuture<Response> regionResponse = plans.execute(one, call).toCompletableFuture();
      if (!regionResponse.isDone()) {
        regionResponse.whenComplete(
            (response, failure) -> {
              onRegionCompleted(response, failure);
              advance();
            });
        return;
      }
      regionResponse.whenComplete(this::onRegionCompleted);
    }
  }

  /** Returns the request for the next region, or null if none can start now. */
  private synchronized Request begin() {
    if (ended || busy || request == null || !responses.isReady()) {
      return null;
    }
    if (next == request.getRegionsCount()) {
      ended = true;
      responses.complete();
      return null;
    }
    busy = true;
    return inRegion(request.getRegions(next));
  }

  private Request inRegion(RegionInfo region) {
    Context context =
        request.getContext().toBuilder()
            .setRegionId(region.getRegionId())
            .setRegionEpoch(region.getRegionEpoch())
            .clearPeer()
            .build();
    return Request.newBuilder()
        .setContext(context)
        .setTp(request.getTp())
        .setData(request.getData())
        .setStartTs(request.getStartTs())
        .addAllRanges(region.getRangesList())
        .build();
  }

  private synchronized void onRegionCompleted(Response response, Throwable failure) {
    if (ended) {
      return;
    }
    if (failure != null) {
      Throwable cause = Async.cause(failure);
      end(
          cause instanceof RpcException status
              ? status
              : new RpcException(RpcStatus.INTERNAL, "The plan failed: " + cause, cause));
      return;
    }
    BatchResponse regionResponse = regionResponse(request.getRegions(next), response);
    responses.send(regionResponse);
    busy = false;
    next = regionResponse.getOtherError().isEmpty() ? next + 1 : request.getRegionsCount();
  }

  private static BatchResponse regionResponse(RegionInfo region, Response response) {
    BatchResponse.Builder regionResponse = BatchResponse.newBuilder();
    if (response.hasRegionError()) {
      regionResponse.addRetryRegions(
          Region.newBuilder().setId(region.getRegionId()).setRegionEpoch(region.getRegionEpoch()));
    } else if (response.hasLocked()) {
      regionResponse.setOtherError(
          "Region "
              + region.getRegionId()
              + " has a lock that blocks the read. Resolve it and retry: "
              + response.getLocked());
    } else if (!response.getOtherError().isEmpty()) {
      regionResponse.setOtherError(response.getOtherError()).setPlanError(response.getPlanError());
    } else {
      regionResponse.setData(response.getData());
    }
    return regionResponse.build();
  }

  private void end(RpcException failure) {
    ended = true;
    responses.fail(failure);
  }
}
