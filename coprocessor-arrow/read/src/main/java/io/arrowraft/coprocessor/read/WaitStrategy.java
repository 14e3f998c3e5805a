package io.arrowraft.coprocessor.read;

import io.arrowraft.runtime.threads.Blocking;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The wait strategy of a reader's thread. It either blocks or, in a simulation, runs other tasks
 * while it waits.
 */
public interface WaitStrategy {
  /** Blocks the calling thread. */
  WaitStrategy BLOCKING =
      new WaitStrategy() {
        @Override
        public <T> T await(
            CompletionStage<T> stage,
            Duration timeout,
            Supplier<? extends RuntimeException> onTimeout) {
          return Blocking.await(stage, timeout, onTimeout);
        }

        @Override
        public void until(BooleanSupplier arrived, Object monitor, Duration timeout)
            throws InterruptedException {
          long left = timeout.toNanos();
          while (!arrived.getAsBoolean() && left > 0) {
            // A spurious wakeup counts as a whole wait of up to 100 ms, which shortens the
            // timeout only negligibly.
            long slice = Math.min(left, TimeUnit.MILLISECONDS.toNanos(100));
            TimeUnit.NANOSECONDS.timedWait(monitor, slice);
            left -= slice;
          }
        }
      };

  /**
   * Returns a blocking strategy for callers that are cancelled without an interrupt. A wait for a
   * store fails within 100 ms of the cancellation.
   *
   * @param cancelled polled on the reader's thread
   */
  static WaitStrategy cancellable(BooleanSupplier cancelled) {
    return new WaitStrategy() {
      @Override
      public <T> T await(
          CompletionStage<T> stage,
          Duration timeout,
          Supplier<? extends RuntimeException> onTimeout) {
        return BLOCKING.await(stage, timeout, onTimeout);
      }

      @Override
      public void until(BooleanSupplier arrived, Object monitor, Duration timeout)
          throws InterruptedException {
        BLOCKING.until(() -> arrived.getAsBoolean() || cancelled.getAsBoolean(), monitor, timeout);
        if (cancelled.getAsBoolean()) {
          throw new ReadFailedException(
              ReadFailedException.Code.CANCELLED, "Cancelled while waiting for a batch");
        }
      }
    };
  }

  /**
   * Waits for a stage and returns its result or throws its exception.
   *
   * @param onTimeout supplies the exception to throw if the timeout elapses first
   */
  <T> T await(
      CompletionStage<T> stage, Duration timeout, Supplier<? extends RuntimeException> onTimeout);

  /**
   * Waits until {@code arrived} is true or the timeout elapses.
   *
   * @param monitor held by the caller, and notified when the condition may have become true
   */
  void until(BooleanSupplier arrived, Object monitor, Duration timeout) throws InterruptedException;
}
