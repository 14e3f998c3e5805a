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
 * One stream of batched requests. Each request is answered on its own, as soon as it can be; what
 * is ready at one time leaves in one message. While too many requests are under way, or answers
 * pile up, no further batch is taken. A store that stops takes no more batches, answers what it has
 * taken, and then ends the stream in order: what a client has no answer to by then was not taken.
 */
final class BatchCommands implements RpcReceiver<BatchCommandsRequest> {
  /** Requests under way, beyond which the stream takes no further batch. */
  private static final int UNDER_WAY_MAX = 4096;

  private static final int ANSWERS_PER_MESSAGE = 256;

  private final BatchedMethods methods;
  private final RpcStream<BatchCommandsResponse> responses;
  private final RpcCall call;

  // Guarded by this.
  private final ArrayDeque<Answer> ready = new ArrayDeque<>();

  /** Requests that have not been settled, in the order in which they came. */
  private final Set<BatchedCall> underWay = new LinkedHashSet<>();

  private boolean sendQueued;
  private boolean sending;
  private boolean owesRequest;
  private boolean requestsEnded;
  private boolean stopping;

  /** Some request will never be answered, though it may have had an effect. */
  private boolean lostResponses;

  private boolean ended;

  /** Nothing leaves any more. */
  private boolean over;

  /** Answered calls whose answers may not have left yet. */
  private List<BatchedCall> leaving = new ArrayList<>();

  private record Answer(long id, BatchCommandsResponse.Response response, BatchedCall call) {}

  private BatchCommands(
      BatchedMethods methods, RpcStream<BatchCommandsResponse> responses, RpcCall call) {
    this.methods = methods;
    this.responses = responses;
    this.call = call;
  }

  /** Serves a stream from now on. */
  static BatchCommands serve(
      BatchedMethods methods, RpcStream<BatchCommandsResponse> responses, RpcCall call) {
    BatchCommands commands = new BatchCommands(methods, responses, call);
    call.onEnd(commands::over);
    responses.request(1);
    return commands;
  }

  /** Ends the stream once what it has taken is answered. */
  void stop() {
    synchronized (this) {
      stopping = true;
    }
    send();
  }

  /** Whether nothing comes or goes on it any more. */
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
              "a batch of "
                  + count
                  + " requests has "
                  + batch.getRequestIdsCount()
                  + " ids; each request needs one"));
      return;
    }
    List<BatchedCall> calls = Stream.generate(() -> new BatchedCall(call)).limit(count).toList();
    synchronized (this) {
      if (ended) {
        // Delivered while the stream was ending: the client learns from its end that it was not
        // taken.
        return;
      }
      underWay.addAll(calls);
      owesRequest = true;
    }
    for (int i = 0; i < count; i++) {
      serve(batch.getRequestIds(i), batch.getRequests(i), calls.get(i));
    }
    takeMore();
  }

  private void serve(long id, BatchCommandsRequest.Request request, BatchedCall own) {
    FieldDescriptor kind = methods.kind(request);
    if (kind == null) {
      // A kind of a later protocol: clients wait for an answer to each id.
      answered(new Answer(id, BatchCommandsResponse.Response.getDefaultInstance(), own));
    } else if (methods.isEmpty(kind)) {
      answered(
          new Answer(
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
          .whenComplete((answer, failure) -> settle(id, own, kind, answer, failure));
    }
  }

  private void settle(
      long id, BatchedCall own, FieldDescriptor kind, Message answer, Throwable failure) {
    if (failure == null) {
      answered(new Answer(id, BatchedMethods.response(kind, answer), own));
    } else if (Async.cause(failure) instanceof RpcException rpc && rpc.outcomeUnknown()) {
      // It may yet take effect, and a region error would say that it does not.
      unanswered(own);
    } else {
      answered(new Answer(id, BatchedMethods.response(kind, failed(kind, failure)), own));
    }
  }

  private void unanswered(BatchedCall own) {
    synchronized (this) {
      underWay.remove(own);
      lostResponses = true;
    }
    own.end();
    send();
  }

  /** A status would end the stream for all: one request's failure goes into its own answer. */
  private static Message failed(FieldDescriptor kind, Throwable failure) {
    Message.Builder answer = BatchedMethods.blank(kind);
    // Clients retry every region error, so a permanent failure uses the response's error field.
    if (Async.cause(failure) instanceof RpcException rpc
        && (rpc.status() == RpcStatus.INVALID_ARGUMENT
            || rpc.status() == RpcStatus.PERMISSION_DENIED)) {
      Optional<Message> rejection = ResponseErrors.withError(answer.build(), rpc.getMessage());
      if (rejection.isPresent()) {
        return rejection.get();
      }
    }
    FieldDescriptor regionError = answer.getDescriptorForType().findFieldByName("region_error");
    return answer
        .setField(
            regionError, Error.newBuilder().setMessage(Async.cause(failure).toString()).build())
        .build();
  }

  private void answered(Answer answer) {
    boolean awaited;
    boolean queue;
    synchronized (this) {
      underWay.remove(answer.call());
      awaited = !over;
      queue = awaited && !sendQueued;
      sendQueued |= queue;
      if (awaited) {
        ready.add(answer);
      }
    }
    if (!awaited) {
      answer.call().end();
    } else if (queue) {
      responses.soon(this::sendQueued);
    }
  }

  private void sendQueued() {
    synchronized (this) {
      sendQueued = false;
    }
    send();
  }

  /** One thread at a time sends; what others have ready meanwhile goes with its next message. */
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
        if (!leaving.isEmpty() && responses.isReady()) {
          // All but the last few kilobytes of what was sent have gone.
          left = leaving;
          leaving = new ArrayList<>();
        }
        last = (requestsEnded || stopping) && underWay.isEmpty() && ready.isEmpty() && !ended;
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
    takeMore();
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
          new RpcException(RpcStatus.UNAVAILABLE, "the outcome of some requests is not known"));
    }
  }

  private BatchCommandsResponse nextMessage() {
    BatchCommandsResponse.Builder message = BatchCommandsResponse.newBuilder();
    while (!ready.isEmpty() && message.getRequestIdsCount() < ANSWERS_PER_MESSAGE) {
      Answer answer = ready.poll();
      message.addRequestIds(answer.id()).addResponses(answer.response());
      leaving.add(answer.call());
    }
    return message.build();
  }

  private void takeMore() {
    synchronized (this) {
      if (!owesRequest || stopping || underWay.size() + ready.size() >= UNDER_WAY_MAX) {
        return;
      }
      owesRequest = false;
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
      ready.forEach(answer -> leaving.add(answer.call()));
      ready.clear();
      calls = List.copyOf(underWay);
    }
    // Their answers go nowhere.
    calls.forEach(BatchedCall::cancel);
  }

  /** The stream has ended on this side, to the last byte: what its answers took is free. */
  private void over() {
    List<BatchedCall> left;
    synchronized (this) {
      over = true;
      ready.forEach(answer -> leaving.add(answer.call()));
      ready.clear();
      left = leaving;
      leaving = new ArrayList<>();
    }
    left.forEach(BatchedCall::end);
  }
}
