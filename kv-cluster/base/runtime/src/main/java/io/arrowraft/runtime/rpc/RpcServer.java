package io.arrowraft.runtime.rpc;

import java.time.Duration;

/** A running server that listens on one address. */
public interface RpcServer extends AutoCloseable {
  /** Returns the {@code host:port} that the server is bound to, with the actual port. */
  String address();

  /**
   * Rejects new calls, waits up to {@code grace} for running calls to complete, and then cancels
   * the rest.
   */
  void close(Duration grace);

  @Override
  default void close() {
    close(Duration.ofSeconds(1));
  }
}
