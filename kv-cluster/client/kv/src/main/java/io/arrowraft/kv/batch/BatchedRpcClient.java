package io.arrowraft.kv.batch;

import com.google.protobuf.Message;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * An RPC client that batches requests over one stream per store where TiKV's {@code BatchCommands}
 * allows it, and uses unary calls otherwise. Deadlines of batched calls are checked every {@value
 * BatchLane#SWEEP_MILLIS} ms. Thread-safe.
 */
public final class BatchedRpcClient implements RpcClient {
  /**
   * Maximum size of a batched request. Larger requests use unary calls, because they would delay
   * later requests on the stream.
   */
  private static final int REQUEST_BYTES_MAX = 128 << 10;

  private final RpcClient direct;
  private final EventLoop loop;
  private final TimeSource time;
  private final BatchMeters meters;

  /** Lanes by store address. Accessed only on the event loop. */
  private final Map<String, BatchLane> lanes = new LinkedHashMap<>();

  private boolean closed;

  /**
   * Creates a batching client.
   *
   * @param direct underlying transport for the streams and for unbatched calls
   * @param loop the client's event loop
   */
  public BatchedRpcClient(
      RpcClient direct, EventLoop loop, TimeSource time, MeterRegistry registry) {
    this.direct = direct;
    this.loop = loop;
    this.time = time;
    this.meters = BatchMeters.register(registry);
  }

  /** The view does not batch, because the requests of a batch share their headers. */
  @Override
  public RpcClient withHeaders(Supplier<Map<String, String>> headers) {
    return direct.withHeaders(headers);
  }

  @Override
  public <Q, R> CompletableFuture<R> call(
      String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
    Optional<BatchKind> kind = BatchKind.of(method, request);
    if (kind.isEmpty()
        || !(request instanceof Message message)
        || message.getSerializedSize() > REQUEST_BYTES_MAX) {
      return direct.call(address, method, request, timeout);
    }
    Deadline deadline = Deadline.after(timeout, time);
    CompletableFuture<R> response = new CompletableFuture<>();
    BatchEntry entry =
        new BatchEntry(
            kind.get(),
            message,
            time.nanos(),
            deadline,
            method,
            address,
            received -> response.complete(typed(received)),
            response::completeExceptionally,
            () -> sendUnary(address, method, request, deadline, response),
            response::isDone);
    loop.run(() -> enqueue(address, entry));
    return response;
  }

  private void enqueue(String address, BatchEntry entry) {
    if (closed) {
      entry.onFailure().accept(new RpcException(RpcStatus.CANCELLED, "the RPC client is closed"));
    } else {
      lanes
          .computeIfAbsent(address, to -> new BatchLane(to, direct, loop, time, meters))
          .enqueue(entry);
    }
  }

  private <Q, R> void sendUnary(
      String address,
      RpcMethod<Q, R> method,
      Q request,
      Deadline deadline,
      CompletableFuture<R> response) {
    Duration left = deadline.remaining(time);
    if (left.isZero()) {
      response.completeExceptionally(
          new RpcException(
              RpcStatus.DEADLINE_EXCEEDED,
              method + " at " + address + ": the deadline expired before the request was sent"));
      return;
    }
    CompletableFuture<R> call = direct.call(address, method, request, left);
    call.whenComplete((value, failure) -> Async.complete(response, value, failure));
    response.whenComplete(
        (value, failure) -> {
          if (response.isCancelled()) {
            call.cancel(false);
          }
        });
  }

  @SuppressWarnings("unchecked") // Safe: the response comes from the called method's batch field.
  private static <R> R typed(Message response) {
    return (R) response;
  }

  @Override
  public <Q, R> RpcStream<Q> open(
      String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
    return direct.open(address, method, timeout, responses);
  }

  /** Closes the streams and fails their pending requests. Must be called on the event loop. */
  public void close() {
    loop.requireInLoop();
    closed = true;
    lanes.values().forEach(BatchLane::close);
    lanes.clear();
  }
}
