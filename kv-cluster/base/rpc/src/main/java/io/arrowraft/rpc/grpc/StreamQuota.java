package io.arrowraft.rpc.grpc;

import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.util.concurrent.Semaphore;

/**
 * Limits the open streams of one method across all connections. Each method has a separate quota,
 * so that clients cannot use up the streams that Raft and heartbeats need.
 */
final class StreamQuota<Q, R> implements RpcService.StreamHandler<Q, R> {
  static final int STREAMS_MAX = 16_384;

  private final RpcService.StreamHandler<Q, R> handler;
  private final int max;
  private final Semaphore free;

  StreamQuota(RpcService.StreamHandler<Q, R> handler, int max) {
    this.handler = handler;
    this.max = max;
    this.free = new Semaphore(max);
  }

  @Override
  public RpcReceiver<Q> accept(RpcStream<R> responses, RpcCall call) {
    if (!free.tryAcquire()) {
      throw new RpcException(
          RpcStatus.RESOURCE_EXHAUSTED,
          "Quota exceeded: this node has %d open streams of this method. Close unused streams, or share clients."
              .formatted(max));
    }
    RpcReceiver<Q> requests;
    try {
      requests = handler.accept(responses, call);
    } catch (RuntimeException rejected) {
      // Release the permit now. A call that is rejected here has no listener, so its end callback
      // never runs.
      free.release();
      throw rejected;
    }
    call.onEnd(free::release);
    return requests;
  }
}
