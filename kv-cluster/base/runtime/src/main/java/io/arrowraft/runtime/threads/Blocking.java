package io.arrowraft.runtime.threads;

import io.arrowraft.runtime.Async;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Blocks an application thread until an asynchronous result is available. Must never be called on
 * an event loop.
 */
public final class Blocking {
  private Blocking() {}

  /**
   * Waits for {@code stage} and returns its result.
   *
   * @param onTimeout supplies the exception to throw if the timeout elapses first
   * @throws RuntimeException the stage's failure, with the caller's stack trace added as a
   *     suppressed exception
   */
  public static <T> T await(
      CompletionStage<T> stage, Duration timeout, Supplier<? extends RuntimeException> onTimeout) {
    try {
      return stage.toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException failed) {
      Throwable cause = Async.cause(failed);
      cause.addSuppressed(new CallerStackTrace());
      if (cause instanceof RuntimeException unchecked) {
        throw unchecked;
      }
      if (cause instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException(cause.getMessage(), cause);
    } catch (TimeoutException late) {
      throw onTimeout.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new java.util.concurrent.CancellationException(
          "Interrupted while waiting for a result");
    }
  }

  /** Records the stack trace of the thread that waited for the failed operation. */
  private static final class CallerStackTrace extends Exception {
    private static final long serialVersionUID = 1L;

    CallerStackTrace() {
      super("Stack trace of the waiting thread");
    }
  }
}
