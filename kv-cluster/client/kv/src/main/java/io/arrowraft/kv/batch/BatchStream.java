package io.arrowraft.kv.batch;

import com.google.protobuf.Message;
import io.arrowraft.proto.tikvpb.BatchCommandsRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A single {@code BatchCommands} stream to a store. Tracks the requests in flight on it. */
final class BatchStream {
  private static final RpcMethod<BatchCommandsRequest, BatchCommandsResponse> METHOD =
      RpcMethods.of(TikvGrpc.getBatchCommandsMethod());

  private static final int BATCH_REQUESTS_MAX = 128;
  private static final int BATCH_BYTES_MAX = 256 << 10;

  /**
   * Flow control window: the number of response messages that may be delivered before the loop
   * processes one.
   */
  private static final int UNREAD_MESSAGES_MAX = 16;

  /** Listener for stream events. Called on the event loop. */
  interface Events {
    /** Called when the stream becomes writable. */
    void ready();

    void broken(BatchStream which, RpcException failure);

    /**
     * Called when the store closes the stream gracefully. Requests without a response were not
     * executed.
     */
    void closedGracefully(BatchStream which);
  }

  private final EventLoop loop;
  private final BatchMeters meters;
  private final Events events;
  private final Map<Long, BatchEntry> inFlight = new LinkedHashMap<>();
  private RpcStream<BatchCommandsRequest> stream;
  private boolean ended;
  private boolean wasReady;
  private long lastId;

  BatchStream(EventLoop loop, BatchMeters meters, Events events) {
    this.loop = loop;
    this.meters = meters;
    this.events = events;
  }

  void open(RpcClient rpc, String address) {
    try {
      stream = rpc.open(address, METHOD, Duration.ZERO, new ResponseReceiver());
      stream.request(UNREAD_MESSAGES_MAX);
    } catch (RpcException error) {
      end(error);
    }
  }

  /** Returns whether this stream has ever been writable. */
  boolean hasBeenReady() {
    return wasReady;
  }

  /** Sends queued requests while the stream is writable. */
  void sendFrom(BatchQueue waiting, long nowNanos) {
    while (!ended && !waiting.isEmpty() && stream.isReady()) {
      wasReady = true;
      BatchCommandsRequest.Builder batch = BatchCommandsRequest.newBuilder();
      int bytes = 0;
      while (!waiting.isEmpty()
          && batch.getRequestsCount() < BATCH_REQUESTS_MAX
          && bytes < BATCH_BYTES_MAX) {
        BatchEntry entry = waiting.next(nowNanos);
        if (entry.abandoned().get()) {
          continue;
        }
        bytes += entry.request().getSerializedSize();
        inFlight.put(++lastId, entry);
        batch
            .addRequestIds(lastId)
            .addRequests(
                BatchCommandsRequest.Request.newBuilder()
                    .setField(entry.kind().request(), entry.request()));
      }
      if (batch.getRequestsCount() > 0) {
        meters.requests().record(batch.getRequestsCount());
        stream.send(batch.build());
      }
    }
  }

  /**
   * Fails the in-flight requests whose deadline has expired.
   *
   * @return whether any requests are still in flight
   */
  boolean sweep(long nowNanos) {
    List<BatchEntry> late = new ArrayList<>();
    inFlight
        .values()
        .removeIf(
            entry -> {
              boolean isLate = entry.deadline().isExpired(nowNanos);
              if (isLate) {
                late.add(entry);
              }
              return isLate || entry.abandoned().get();
            });
    for (BatchEntry entry : late) {
      entry
          .onFailure()
          .accept(
              new RpcException(
                  RpcStatus.DEADLINE_EXCEEDED,
                  entry.describe() + ": timed out waiting for the response"));
    }
    return !inFlight.isEmpty();
  }

  /** Returns whether a new stream to the store would take a different route. */
  boolean isSuperseded() {
    return stream.isSuperseded();
  }

  /** Closes the stream from the client side. */
  void close(RpcException reason) {
    if (!ended) {
      stream.complete();
      end(reason);
    }
  }

  private void onBatch(BatchCommandsResponse batch) {
    if (ended) {
      return;
    }
    for (int i = 0; i < batch.getRequestIdsCount(); i++) {
      BatchEntry entry = inFlight.remove(batch.getRequestIds(i));
      // The entry is missing if the request has already timed out.
      if (entry == null) {
        continue;
      }
      String denial = batch.getResponses(i).getPermissionDenied();
      if (denial.isEmpty()) {
        completeEntry(entry, entry.kind().answer(batch.getResponses(i)));
      } else {
        entry.onFailure().accept(new RpcException(RpcStatus.PERMISSION_DENIED, denial));
      }
    }
    stream.request(1);
  }

  private void completeEntry(BatchEntry entry, Optional<Message> response) {
    if (response.isEmpty() || entry.kind().isFailure(response.get())) {
      // The store does not batch this method, or the failure needs the status of a unary call.
      meters.unaryFallbacks().increment();
      entry.sendUnary().run();
    } else {
      entry.onResponse().accept(response.get());
    }
  }

  private void end(RpcException failure) {
    if (ended) {
      return;
    }
    ended = true;
    List<BatchEntry> sent = new ArrayList<>(inFlight.values());
    inFlight.clear();
    events.broken(this, failure);
    for (BatchEntry entry : sent) {
      if (failure.status() == RpcStatus.UNIMPLEMENTED) {
        entry.sendUnary().run();
      } else {
        entry.onFailure().accept(failure);
      }
    }
  }

  private void onGracefulClose() {
    if (ended) {
      return;
    }
    ended = true;
    List<BatchEntry> unexecuted = new ArrayList<>(inFlight.values());
    inFlight.clear();
    events.closedGracefully(this);
    for (BatchEntry entry : unexecuted) {
      entry
          .onFailure()
          .accept(
              RpcException.unreached(
                  entry.describe() + ": the store is shutting down and no longer accepts requests",
                  null));
    }
  }

  /** Dispatches the transport's callbacks to the event loop. */
  private final class ResponseReceiver implements RpcReceiver<BatchCommandsResponse> {
    @Override
    public void onMessage(BatchCommandsResponse batch) {
      loop.execute(() -> onBatch(batch));
    }

    @Override
    public void onReady() {
      loop.execute(
          () -> {
            if (!ended) {
              events.ready();
            }
          });
    }

    @Override
    public void onComplete() {
      loop.execute(BatchStream.this::onGracefulClose);
    }

    @Override
    public void onError(RpcException broken) {
      loop.execute(() -> end(broken));
    }
  }
}
