package io.arrowraft.server.service;

import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.proto.coprocessor.BatchRequest;
import io.arrowraft.proto.coprocessor.BatchResponse;
import io.arrowraft.proto.coprocessor.KeyRange;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.server.activity.QueryCancelledException;
import io.arrowraft.server.coprocessor.CoprocessorEndpoint;
import io.arrowraft.server.coprocessor.PlanRejectedException;
import io.arrowraft.server.region.RegionContext;
import java.util.concurrent.CompletionStage;

/** Serves coprocessor requests. */
final class CoprocessorRequests {
  private static final ErrorResponseFactory<Response> FORM =
      new ErrorResponseFactory<>(
              error -> Response.newBuilder().setRegionError(error).build(),
              CoprocessorRequests::keyError,
              message -> Response.newBuilder().setOtherError(message).build())
          .withEncodedBounds();

  private final RequestGate gate;
  private final RequestResponder responder;
  private final CoprocessorEndpoint endpoint;

  CoprocessorRequests(RequestGate gate, RequestResponder responder, CoprocessorEndpoint endpoint) {
    this.gate = gate;
    this.responder = responder;
    this.endpoint = endpoint;
  }

  /**
   * Converts a key error to a response. Only locks have a dedicated field; other errors are
   * returned as text.
   */
  private static Response keyError(KeyError error) {
    return error.hasLocked()
        ? Response.newBuilder().setLocked(error.getLocked()).build()
        : Response.newBuilder().setOtherError(error.getAbort()).build();
  }

  CompletionStage<Response> unary(Request request, RpcCall call) {
    return responder.respond(
        FORM, () -> endpoint.unary(work(request, call), gate.responseBytesMax()));
  }

  /** Executes one plan over several regions, sequentially. */
  RpcReceiver<BatchRequest> batch(RpcStream<BatchResponse> responses, RpcCall call) {
    return new BatchPlans(this::unary, responses, call);
  }

  RpcReceiver<Request> stream(RpcStream<Response> responses, RpcCall call) {
    // Request two messages, so that the client's half-close is delivered without another request.
    responses.request(2);
    return new RpcReceiver<>() {
      private volatile CoprocessorEndpoint.Stream stream;
      private boolean begun;

      @Override
      public void onMessage(Request request) {
        if (begun) {
          responses.fail(
              new RpcException(
                  RpcStatus.INVALID_ARGUMENT, "The stream must contain exactly one request."));
          return;
        }
        begun = true;
        responder
            .admitted(() -> work(request, call))
            .whenComplete((work, failure) -> stream = start(work, failure, responses));
      }

      @Override
      public void onComplete() {
        if (!begun) {
          responses.fail(
              new RpcException(RpcStatus.INVALID_ARGUMENT, "The call ended without a request."));
        }
      }

      @Override
      public void onError(RpcException failure) {
        if (stream != null) {
          stream.cancel(failure);
        }
      }

      @Override
      public void onReady() {
        if (stream != null) {
          stream.onReady();
        }
      }
    };
  }

  private CoprocessorEndpoint.Stream start(
      CoprocessorEndpoint.Work work, Throwable failure, RpcStream<Response> responses) {
    if (failure != null) {
      end(responses, failure);
      return CoprocessorEndpoint.Stream.ENDED;
    }
    return endpoint.stream(work, responses);
  }

  private void end(RpcStream<Response> responses, Throwable failure) {
    try {
      responses.send(errorResponse(failure));
      responses.complete();
    } catch (RpcException status) {
      responses.fail(status);
    }
  }

  private CoprocessorEndpoint.Work work(Request request, RpcCall call) {
    RegionContext region =
        gate.admit(request, request.getContext(), call)
            .staleAt(request.getContext(), request.getStartTs());
    for (KeyRange range : request.getRangesList()) {
      gate.bound(range.getStart());
      gate.bound(range.getEnd());
    }
    return new CoprocessorEndpoint.Work(region, request, call, this::errorResponse);
  }

  private Response errorResponse(Throwable failure) {
    Throwable cause = Async.cause(failure);
    if (cause instanceof QueryCancelledException) {
      return Response.newBuilder()
          .setOtherError(cause.getMessage())
          .setPlanError(PlanRequest.QUERY_CANCELLED)
          .build();
    }
    return cause instanceof PlanRejectedException rejected
        ? rejected.response()
        : responder.errorResponse(FORM, cause);
  }
}
