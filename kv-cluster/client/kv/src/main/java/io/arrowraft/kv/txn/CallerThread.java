package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ArrowraftException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs the attempts of the retry loop on the thread that waits for the loop's result. */
final class CallerThread<T> {
  private record Attempt<T>(Supplier<T> body, CompletableFuture<T> outcome) {}

  /**
   * Delivers the next attempt to the calling thread. It is replaced before the current attempt
   * completes, and therefore before the retry loop can start another.
   */
  private volatile CompletableFuture<Attempt<T>> next = new CompletableFuture<>();

  /** Hands an attempt to the calling thread. */
  CompletableFuture<T> submit(Supplier<T> body) {
    Attempt<T> attempt = new Attempt<>(body, new CompletableFuture<>());
    next.complete(attempt);
    return attempt.outcome();
  }

  /** Runs attempts until {@code result} is complete. */
  T runUntil(CompletableFuture<T> result, Consumer<CompletableFuture<?>> await) {
    try {
      while (true) {
        await.accept(CompletableFuture.anyOf(result, next));
        if (result.isDone()) {
          await.accept(result);
          return result.join();
        }
        Attempt<T> attempt = next.join();
        next = new CompletableFuture<>();
        run(attempt);
      }
    } finally {
      // After a timeout or an interrupt, no thread is left to run a further attempt.
      next.thenAccept(attempt -> attempt.outcome().cancel(false));
    }
  }

  private void run(Attempt<T> attempt) {
    try {
      attempt.outcome().complete(attempt.body().get());
    } catch (ArrowraftException failure) {
      attempt.outcome().completeExceptionally(failure);
    } finally {
      // Any other throwable propagates to the caller; cancelling rolls the transaction back.
      attempt.outcome().cancel(false);
    }
  }
}
