package io.arrowraft.catalog;

import io.arrowraft.client.options.ClientOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The client that the components of a server process share. It connects on first use, because the
 * cluster may not be available before the process itself is. Thread-safe.
 */
public final class LazyClient implements AutoCloseable {
  private final ClientOptions options;
  private final Executor connector;
  private CompletableFuture<AsyncClient> client;
  private boolean closed;

  /**
   * Creates the holder without connecting.
   *
   * @param connector runs the blocking connection attempts, one at a time
   */
  public LazyClient(ClientOptions options, Executor connector) {
    this.options = options;
    this.connector = connector;
  }

  /**
   * Returns the client, which the caller must not close. Never blocks. If the attempt to connect
   * fails, the next call starts another one.
   */
  public synchronized CompletableFuture<AsyncClient> get() {
    if (closed) {
      return CompletableFuture.failedFuture(new IllegalStateException("The process is stopping."));
    }
    if (client == null || client.isCompletedExceptionally()) {
      client = CompletableFuture.supplyAsync(() -> AsyncClient.connect(options), connector);
    }
    return client.copy();
  }

  @Override
  public void close() {
    CompletableFuture<AsyncClient> last;
    synchronized (this) {
      closed = true;
      last = client;
    }
    if (last != null) {
      last.thenAccept(AsyncClient::close);
    }
  }
}
