package io.arrowraft.server.batch;

import io.arrowraft.runtime.rpc.CallbackLatch;
import io.arrowraft.runtime.rpc.ForwardingCall;
import io.arrowraft.runtime.rpc.RpcCall;

/**
 * Represents one request of a batch as a separate call, so that its callbacks are released with the
 * request instead of accumulating on a stream that may stay open for months. Thread-safe.
 */
final class BatchedCall extends ForwardingCall {
  private final CallbackLatch cancelled = new CallbackLatch();
  private final CallbackLatch ended = new CallbackLatch();

  BatchedCall(RpcCall stream) {
    super(stream);
  }

  @Override
  public void onCancel(Runnable action) {
    cancelled.whenOpen(action);
  }

  @Override
  public void onEnd(Runnable action) {
    ended.whenOpen(action);
  }

  /** Ends the call after its response has been sent or discarded. */
  void end() {
    ended.open();
  }

  @Override
  public boolean isCancelled() {
    return cancelled.isOpen();
  }

  /** Cancels the call because its stream has closed. */
  void cancel() {
    cancelled.open();
  }
}
