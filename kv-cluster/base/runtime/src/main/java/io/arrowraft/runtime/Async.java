package io.arrowraft.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Utilities for futures that follow this package's rules: explicit executors and injected time. */
public final class Async {
  private Async() {}

  /**
   * Returns a future that mirrors {@code stage}, but fails with the exception from {@code
   * onTimeout} if the stage does not complete within {@code timeout}. The underlying work continues
   * unless {@code onTimeout} cancels it.
   */
  public static <T> CompletableFuture<T> within(
      CompletionStage<T> stage,
      Duration timeout,
      EventLoop timers,
      Supplier<? extends Throwable> onTimeout) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Timer timer =
        timers.schedule(
            timeout,
            () -> {
              if (!result.isDone()) {
                result.completeExceptionally(onTimeout.get());
              }
            });
    stage.whenComplete(
        (value, failure) -> {
          timer.cancel();
          complete(result, value, failure);
        });
    return result;
  }

  /** Returns a future that mirrors {@code stage} and completes on {@code executor}. */
  public static <T> CompletableFuture<T> on(
      java.util.concurrent.Executor executor, CompletionStage<T> stage) {
    CompletableFuture<T> result = new CompletableFuture<>();
    stage.whenComplete(
        (value, failure) -> executor.execute(() -> complete(result, value, failure)));
    return result;
  }

  /**
   * Runs {@code action} with the value of {@code stage}, as a task of a loop. An exception of the
   * action, and a failure of the stage, reach the loop's failure handling. A future would only
   * store them.
   */
  public static <T> void acceptOn(EventLoop loop, CompletionStage<T> stage, Consumer<T> action) {
    stage.whenComplete(
        (value, failure) ->
            loop.execute(
                () -> {
                  if (failure == null) {
                    action.accept(value);
                  } else if (cause(failure) instanceof RuntimeException unchecked) {
                    throw unchecked;
                  } else if (cause(failure) instanceof Error error) {
                    throw error;
                  } else {
                    throw new CompletionException(cause(failure));
                  }
                }));
  }

  /**
   * Completes {@code target} with the value or the failure, unwrapping any {@link
   * CompletionException}.
   */
  public static <T> void complete(CompletableFuture<T> target, T value, Throwable failure) {
    if (failure == null) {
      target.complete(value);
    } else {
      target.completeExceptionally(cause(failure));
    }
  }

  /**
   * Wraps a task that is responsible for completing {@code result}. If the task throws, {@code
   * result} fails with the same exception, which is then rethrown so that the loop or pool reports
   * it. Without this, callers would wait for the result forever.
   */
  public static Runnable completing(CompletableFuture<?> result, Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error failure) {
        result.completeExceptionally(failure);
        throw failure;
      }
    };
  }

  /**
   * Returns a task that runs {@code task} and passes anything it throws to {@code onFailure},
   * including errors such as {@link OutOfMemoryError}. Unlike {@link #completing}, the returned
   * task does not rethrow, so use this method where the operation handles the failure itself.
   * Without this wrapper, an executor would only log the exception, and {@code whenComplete} would
   * discard it.
   */
  public static Runnable guarded(Runnable task, Consumer<Throwable> onFailure) {
    return () -> {
      try {
        task.run();
      } catch (Throwable failure) {
        onFailure.accept(failure);
      }
    };
  }

  /** Returns the underlying failure, without the wrapper exceptions that futures add. */
  public static Throwable cause(Throwable failure) {
    Throwable current = failure;
    while ((current instanceof CompletionException || current instanceof ExecutionException)
        && current.getCause() != null) {
      current = current.getCause();
    }
    return current;
  }

  /** Runs an action for each item, each after the previous one has succeeded. */
  public static <T> CompletableFuture<Void> forEach(
      Iterable<T> items, Function<? super T, ? extends CompletionStage<?>> action) {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (T item : items) {
      done = done.thenCompose(previous -> action.apply(item).thenAccept(result -> {}));
    }
    return done;
  }
}
