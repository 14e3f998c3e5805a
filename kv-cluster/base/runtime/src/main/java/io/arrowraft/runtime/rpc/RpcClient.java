package io.arrowraft.runtime.rpc;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Sends calls to other nodes. Thread-safe. */
public interface RpcClient {
  /**
   * Starts a unary call.
   *
   * @param address {@code host:port}
   * @param timeout time after which the call fails with {@link RpcStatus#DEADLINE_EXCEEDED}
   * @return the response, or a failure with an {@link RpcException}; cancelling or failing the
   *     future cancels the call
   */
  <Q, R> CompletableFuture<R> call(
      String address, RpcMethod<Q, R> method, Q request, Duration timeout);

  /**
   * Opens a stream. No responses are delivered until {@link RpcStream#request} is called.
   *
   * @param address {@code host:port}
   * @param timeout the timeout of the whole stream, or {@link Duration#ZERO} for none
   * @param responses receives the server's messages
   * @throws RpcException if {@code address} is malformed or this client is closed
   */
  <Q, R> RpcStream<Q> open(
      String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses);

  /**
   * Returns a view of this client that adds headers to each call. The view shares this client's
   * connections and lifetime.
   *
   * @param headers queried for each call; header names must be lower case
   */
  default RpcClient withHeaders(Supplier<Map<String, String>> headers) {
    throw new UnsupportedOperationException(getClass().getName() + " does not support headers");
  }
}
