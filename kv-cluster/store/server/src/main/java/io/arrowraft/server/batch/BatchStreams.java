package io.arrowraft.server.batch;

import io.arrowraft.proto.tikvpb.BatchCommandsRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsResponse;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the open {@code BatchCommands} streams, which last until either side closes them.
 * Thread-safe.
 */
public final class BatchStreams {
  // Guarded by this.
  private final List<BatchCommands> open = new ArrayList<>();
  private boolean stopped;

  /** Returns a stream handler that dispatches requests to the unary methods of a service. */
  public RpcService.StreamHandler<BatchCommandsRequest, BatchCommandsResponse> handlerFor(
      RpcService unary) {
    BatchedMethods methods = new BatchedMethods(unary);
    return (responses, call) -> serve(methods, responses, call);
  }

  private RpcReceiver<BatchCommandsRequest> serve(
      BatchedMethods methods, RpcStream<BatchCommandsResponse> responses, RpcCall call) {
    BatchCommands stream = BatchCommands.serve(methods, responses, call);
    if (!add(stream)) {
      // Close gracefully, which signals to the client that no request was accepted.
      stream.stop();
    }
    return stream;
  }

  private synchronized boolean add(BatchCommands stream) {
    if (!stopped) {
      // Streams are few and rarely close, so closed ones are pruned only when a new one opens.
      open.removeIf(BatchCommands::hasEnded);
      open.add(stream);
    }
    return !stopped;
  }

  /** Stops accepting streams. Each open stream closes after responding to its accepted requests. */
  public void stop() {
    List<BatchCommands> ending;
    synchronized (this) {
      stopped = true;
      ending = List.copyOf(open);
      open.clear();
    }
    ending.forEach(BatchCommands::stop);
  }
}
