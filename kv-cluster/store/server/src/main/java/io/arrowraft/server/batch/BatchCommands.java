package io.arrowraft.server.batch;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.tikvpb.BatchCommandsEmptyResponse;
import io.arrowraft.proto.tikvpb.BatchCommandsRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsResponse;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.server.region.ResponseErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Serves one stream of batched requests. Each response is sent as soon as it is ready, and
 * responses that are ready together share a message. The stream stops reading batches while too
 * many requests are in flight or too many responses are queued.
 *
 * <p>On shutdown, the stream stops reading batches, responds to all accepted requests and then
 * closes gracefully. The client can then assume that any request without a response was not
 * accepted.
 */
final class BatchCommands implements RpcReceiver<BatchCommandsRequest> {
  /**
   * Limit on in-flight requests and queued responses, at which the stream stops reading batches.
   */
  private static final int MAX_IN_FLIGHT = 4096;

  private static final int RESPONSES_PER_MESSAGE = 256;

  /** A message ends with the response that reaches this size, so that clients can receive it. */
  private static final int MESSAGE_BYTES = 1 << 20;

  private final BatchedMethods methods;
  private final RpcStream<BatchCommandsResponse> responses;
  private final RpcCall call;

  // Guarded by this.
  private final ArrayDeque<ReadyResponse> ready = new ArrayDeque<>();

  /** In-flight requests, in arrival order. */
  private final Set<BatchedCall> inFlight = new LinkedHashSet<>();

  private boolean sendQueued;
  private boolean sending;
  private boolean needsNextBatch;
  private boolean requestsEnded;
  private boolean stopping;

  /** Whether a request that may have taken effect will never get a response. */
  private boolean lostResponses;

  private boolean ended;

  /** Whether the call has ended, so that no more responses can be sent. */
  private boolean callEnded;

  /** Completed calls whose responses may still be buffered in the transport. */
  private List<BatchedCall> unflushed = new ArrayList<>();

  private record ReadyResponse(
      long id, BatchCommandsResponse.Response response, BatchedCall call) {}

  private BatchCommands(
      BatchedMethods methods, RpcStream<BatchCommandsResponse> responses, RpcCall call) {
    this.methods = methods;
    this.responses = responses;
    this.call = call;
  }

  /** Starts serving a stream. */
  static BatchCommands serve(
      BatchedMethods methods, RpcStream<BatchCommandsResponse> responses, RpcCall call) {
    BatchCommands commands = new BatchCommands(methods, responses, call);
    call.onEnd(commands::callEnded);
    responses.request(1);
    return commands;
  }

  /** Closes the stream after responding to all accepted requests. */
  void stop() {
    synchronized (this) {
      stopping = true;
    }
    send();
  }

  /** Returns whether the stream has stopped accepting requests and sending responses. */
  synchronized boolean hasEnded() {
    return ended;
  }

  @Override
  public void onMessage(BatchCommandsRequest batch) {
    int count = batch.getRequestsCount();
    if (count != batch.getRequestIdsCount()) {
      responses.fail(
          new RpcException(
              RpcStatus.INVALID_ARGUMENT,
              "The batch has "
                  + count
                  + " requests but "
                  + batch.getRequestIdsCount()
                  + " request ids. Each request needs one id."));
      return;
    }
    List<BatchedCall> calls = Stream.generate(() -> new BatchedCall(call)).limit(count).toList();
    synchronized (this) {
      if (ended) {
        // The batch arrived while the stream was closing. The close signals to the client that the
        // batch was not accepted.
        return;
      }
      inFlight.addAll(calls);
      needsNextBatch = true;
    }
    for (int i = 0; i < count; i++) {
      serve(batch.getRequestIds(i), batch.getRequests(i), calls.get(i));
    }
    requestNextBatch();
  }

  private void serve(long id, BatchCommandsRequest.Request request, BatchedCall own) {
    FieldDescriptor kind = methods.kind(request);
    if (kind == null) {
      // Unknown request type from a newer protocol version. Clients expect a response for every id.
      enqueueResponse(
          new ReadyResponse(id, BatchCommandsResponse.Response.getDefaultInstance(), own));
    } else if (methods.isEmpty(kind)) {
      enqueueResponse(
          new ReadyResponse(
              id,
              BatchedMethods.response(
                  kind,
                  BatchCommandsEmptyResponse.newBuilder()
                      .setTestId(request.getEmpty().getTestId())
                      .build()),
              own));
    } else {
      methods
          .handle(kind, request, own)
          .whenComplete(
              (response, failure) -> onRequestCompleted(id, own, kind, response, failure));
    }
  }

  private void onRequestCompleted(
      long id, BatchedCall own, FieldDescriptor kind, Message response, Throwable failure) {
    if (failure == null) {
      enqueueResponse(new ReadyResponse(id, BatchedMethods.response(kind, response), own));
    } else if (Async.cause(failure) instanceof RpcException rpc
        && rpc.status() == RpcStatus.UNKNOWN) {
      // TiKV's Go client treats a response without a type as a failed RPC, and retries at once.
      enqueueResponse(
          new ReadyResponse(id, BatchCommandsResponse.Response.getDefaultInstance(), own));
    } else if (Async.cause(failure) instanceof RpcException rpc && rpc.outcomeUnknown()) {
      // Send no response: the request may still take effect, and a region error would tell the
      // client that it cannot.
      dropResponse(own);
    } else {
      BatchCommandsResponse.Response error = BatchedMethods.response(kind, failed(kind, failure));
      if (Async.cause(failure) instanceof RpcException rpc
          && rpc.status() == RpcStatus.PERMISSION_DENIED) {
        error = error.toBuilder().setPermissionDenied(rpc.getMessage()).build();
      }
      enqueueResponse(new ReadyResponse(id, error, own));
    }
  }

  private void dropResponse(BatchedCall own) {
    synchronized (this) {
      inFlight.remove(own);
      lostResponses = true;
    }
    own.end();
    send();
  }

  /**
   * Builds the error response for a failed request. A gRPC error status would fail the whole
   * stream.
   */
  private static Message failed(FieldDescriptor kind, Throwable failure) {
    Message.Builder response = BatchedMethods.emptyResponse(kind);
    // Clients retry every region error, so a permanent failure uses the response's error field.
    if (Async.cause(failure) instanceof RpcException rpc
        && (rpc.status() == RpcStatus.INVALID_ARGUMENT
            || rpc.status() == RpcStatus.PERMISSION_DENIED)) {
      Optional<Message> rejection = ResponseErrors.withError(response.build(), rpc.getMessage());
      if (rejection.isPresent()) {
        return rejection.get();
      }
    }
    FieldDescriptor regionError = response.getDescriptorForType().findFieldByName("region_error");
    return response
        .setField(
            regionError, Error.newBuilder().setMessage(Async.cause(failure).toString()).build())
        .build();
  }

  private void enqueueResponse(ReadyResponse response) {
    boolean awaited;
    boolean queue;
    synchronized (this) {
      inFlight.remove(response.call());
      awaited = !callEnded;
      queue = awaited && !sendQueued;
      sendQueued |= queue;
      if (awaited) {
        ready.add(response);
      }
    }
    if (!awaited) {
      response.call().end();
    } else if (queue) {
      responses.runOnWriter(this::sendQueued);
    }
  }

  private void sendQueued() {
    synchronized (this) {
      sendQueued = false;
    }
    send();
  }

  /**
   * Sends ready responses. Only one thread sends at a time; responses that other threads queue
   * meanwhile go into its next message.
   */
  private void send() {
    synchronized (this) {
      if (sending) {
        return;
      }
      sending = true;
    }
    while (true) {
      BatchCommandsResponse message;
      boolean last;
      List<BatchedCall> left = List.of();
      synchronized (this) {
        if (!unflushed.isEmpty() && responses.isReady()) {
          // The transport has flushed all but the last few kilobytes of the sent responses.
          left = unflushed;
          unflushed = new ArrayList<>();
        }
        last = (requestsEnded || stopping) && inFlight.isEmpty() && ready.isEmpty() && !ended;
        ended |= last;
        if (last || ready.isEmpty() || !responses.isReady()) {
          sending = false;
          message = null;
        } else {
          message = nextMessage();
        }
      }
      left.forEach(BatchedCall::end);
      if (message == null) {
        if (last) {
          end();
        }
        break;
      }
      responses.send(message);
    }
    requestNextBatch();
  }

  private void end() {
    boolean inOrder;
    synchronized (this) {
      inOrder = !lostResponses;
    }
    if (inOrder) {
      responses.complete();
    } else {
      responses.fail(
          new RpcException(RpcStatus.UNAVAILABLE, "The outcome of some requests is unknown."));
    }
  }

  private BatchCommandsResponse nextMessage() {
    BatchCommandsResponse.Builder message = BatchCommandsResponse.newBuilder();
    long bytes = 0;
    while (!ready.isEmpty()
        && message.getRequestIdsCount() < RESPONSES_PER_MESSAGE
        && bytes < MESSAGE_BYTES) {
      ReadyResponse response = ready.poll();
      bytes += response.response().getSerializedSize();
      message.addRequestIds(response.id()).addResponses(response.response());
      unflushed.add(response.call());
    }
    return message.build();
  }

  private void requestNextBatch() {
    synchronized (this) {
      if (!needsNextBatch || stopping || inFlight.size() + ready.size() >= MAX_IN_FLIGHT) {
        return;
      }
      needsNextBatch = false;
    }
    responses.request(1);
  }

  @Override
  public void onReady() {
    send();
  }

  @Override
  public void onComplete() {
    synchronized (this) {
      requestsEnded = true;
    }
    send();
  }

  @Override
  public void onError(RpcException failure) {
    List<BatchedCall> calls;
    synchronized (this) {
      ended = true;
      ready.forEach(response -> unflushed.add(response.call()));
      ready.clear();
      calls = List.copyOf(inFlight);
    }
    // Cancel the in-flight requests, because their responses can no longer be delivered.
    calls.forEach(BatchedCall::cancel);
  }

  /**
   * Releases the resources held by responses once the server side of the stream has fully closed.
   */
  private void callEnded() {
    List<BatchedCall> left;
    synchronized (this) {
      callEnded = true;
      ready.forEach(response -> unflushed.add(response.call()));
      ready.clear();
      left = unflushed;
      unflushed = new ArrayList<>();
    }
    left.forEach(BatchedCall::end);
  }
}
