package io.arrowraft.runtime.rpc;

/**
 * Receives the messages of one direction of a stream. Callbacks never overlap, and the last one is
 * exactly one of {@link #onComplete} and {@link #onError}.
 *
 * @param <T> the message type
 */
public interface RpcReceiver<T> {
  void onMessage(T message);

  /** Called when the remote side has finished sending. */
  void onComplete();

  /** Called when the stream fails or is cancelled. */
  void onError(RpcException failure);

  /** Called when the stream is ready for sending again. */
  default void onReady() {}
}
