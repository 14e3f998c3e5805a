package io.arrowraft.runtime.rpc;

/**
 * The sending side of a stream, which also controls the flow of incoming messages. Thread-safe, but
 * messages sent concurrently by different threads arrive in unspecified order.
 *
 * @param <T> the type of the messages sent
 */
public interface RpcStream<T> {
  /**
   * Sends a message. If the stream has ended, the message is dropped; the reason is reported to the
   * stream's {@link RpcReceiver}.
   */
  void send(T message);

  /**
   * Returns whether a message can be sent without excessive buffering. {@link RpcReceiver#onReady}
   * is called when this becomes true again.
   */
  boolean isReady();

  /**
   * Schedules {@code task} on the thread that writes this stream, if the transport has one. Sending
   * from such a task batches the messages that have accumulated in the meantime. Tasks run in
   * order, even after the stream has ended.
   */
  default void runOnWriter(Runnable task) {
    task.run();
  }

  /**
   * Returns whether a new stream to the same node would take a different route. The owner of a
   * long-lived stream should then replace it.
   */
  default boolean isSuperseded() {
    return false;
  }

  /** Requests {@code count} more messages from the remote side. */
  void request(int count);

  /** Closes the sending direction after the messages already sent. */
  void complete();

  /**
   * Terminates the stream immediately. On a server this sends the failure to the client; on a
   * client it cancels the call.
   */
  void fail(RpcException failure);
}
