package io.arrowraft.kv.txn;

import io.arrowraft.runtime.Async;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Makes the calls on one transaction take effect in call order, even if the caller does not wait
 * between them. Writes run sequentially. A read starts after all earlier writes and does not block
 * later calls.
 */
final class CallOrder {
  private record Waiting(boolean writes, Runnable start) {}

  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private boolean writing;

  /** Starts a write as soon as all earlier writes have completed, successfully or not. */
  <T> CompletableFuture<T> write(Supplier<CompletableFuture<T>> call) {
    return inOrder(
        true,
        () -> {
          CompletableFuture<T> result = new CompletableFuture<>();
          call.get()
              .whenComplete(
                  (value, failure) -> {
                    // Release the next call before notifying the caller, which may immediately
                    // issue another call.
                    next();
                    Async.complete(result, value, failure);
                  });
          return result;
        });
  }

  /** Starts a read as soon as all earlier writes have completed. */
  <T> CompletableFuture<T> afterWrites(Supplier<CompletableFuture<T>> call) {
    return inOrder(false, call);
  }

  /** Returns whether no write is in progress. */
  synchronized boolean isIdle() {
    return !writing;
  }

  private <T> CompletableFuture<T> inOrder(boolean writes, Supplier<CompletableFuture<T>> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    synchronized (this) {
      if (writing) {
        waiting.add(new Waiting(writes, () -> start(writes, call, result)));
        return result;
      }
      writing = writes;
    }
    try {
      return call.get();
    } catch (RuntimeException rejected) {
      onRejected(writes);
      throw rejected;
    }
  }

  private <T> void start(
      boolean writes, Supplier<CompletableFuture<T>> call, CompletableFuture<T> result) {
    try {
      call.get().whenComplete((value, failure) -> Async.complete(result, value, failure));
    } catch (RuntimeException rejected) {
      onRejected(writes);
      result.completeExceptionally(rejected);
    }
  }

  private void onRejected(boolean writes) {
    if (writes) {
      next();
    }
  }

  /** Starts the reads that were waiting for the completed write, and the next write after them. */
  private void next() {
    Waiting next;
    do {
      synchronized (this) {
        next = waiting.poll();
        writing = next != null;
      }
      if (next != null) {
        next.start().run();
      }
    } while (next != null && !next.writes());
  }
}
