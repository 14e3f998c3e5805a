package io.arrowraft.rpc.limits;

import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStream;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A server-side stream that applies backpressure: it accepts no further requests while the client
 * is not reading responses. This is needed because the transport buffers unsent responses without
 * limit.
 */
public final class PacedStream<R> implements RpcStream<R> {
  private final RpcStream<R> responses;
  private final AtomicInteger deferred = new AtomicInteger();
  private volatile boolean sent;

  private PacedStream(RpcStream<R> responses) {
    this.responses = responses;
  }

  /**
   * Wraps a handler so that its streams stop accepting requests while the client is not reading
   * responses.
   */
  public static <Q, R> RpcService.StreamHandler<Q, R> of(RpcService.StreamHandler<Q, R> handler) {
    return (responses, call) -> {
      PacedStream<R> paced = new PacedStream<>(responses);
      RpcReceiver<Q> requests = handler.accept(paced, call);
      return new RpcReceiver<>() {
        @Override
        public void onMessage(Q message) {
          requests.onMessage(message);
        }

        @Override
        public void onComplete() {
          requests.onComplete();
        }

        @Override
        public void onError(RpcException failure) {
          requests.onError(failure);
        }

        @Override
        public void onReady() {
          paced.release();
          requests.onReady();
        }
      };
    };
  }

  @Override
  public void request(int count) {
    // Add to the deferred count before checking readiness, so that a concurrent onReady cannot miss
    // this request.
    deferred.addAndGet(count);
    if (!sent || responses.isReady()) {
      release();
    }
  }

  private void release() {
    int count = deferred.getAndSet(0);
    if (count > 0) {
      responses.request(count);
    }
  }

  @Override
  public void send(R message) {
    sent = true;
    responses.send(message);
  }

  @Override
  public boolean isReady() {
    return responses.isReady();
  }

  @Override
  public void runOnWriter(Runnable task) {
    responses.runOnWriter(task);
  }

  @Override
  public void complete() {
    responses.complete();
  }

  @Override
  public void fail(RpcException failure) {
    responses.fail(failure);
  }
}
