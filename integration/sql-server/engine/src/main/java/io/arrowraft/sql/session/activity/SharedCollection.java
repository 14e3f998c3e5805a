package io.arrowraft.sql.session.activity;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs one collection at a time. The callers that arrive during a collection share the next one, so
 * no result predates its call. Thread-safe.
 */
final class SharedCollection<T> {
  private final Supplier<CompletableFuture<T>> collection;
  private final Executor executor;

  // Guarded by this.
  private CompletableFuture<T> latest = CompletableFuture.completedFuture(null);
  private boolean latestStarted = true;

  SharedCollection(Supplier<CompletableFuture<T>> collection, Executor executor) {
    this.collection = collection;
    this.executor = executor;
  }

  /** Returns the result of the next collection. Cancelling it does not affect other callers. */
  synchronized CompletableFuture<T> next() {
    if (latestStarted) {
      latestStarted = false;
      latest =
          latest
              .exceptionally(reportedToItsCallers -> null)
              .thenComposeAsync(previous -> start(), executor);
    }
    return latest.copy();
  }

  private CompletableFuture<T> start() {
    synchronized (this) {
      latestStarted = true;
    }
    return collection.get();
  }
}
