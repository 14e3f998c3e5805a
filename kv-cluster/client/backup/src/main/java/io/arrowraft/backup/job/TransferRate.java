package io.arrowraft.backup.job;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.runtime.ByteRateLimiter;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Limits the combined rate of the tasks in a process. Thread-safe. */
public final class TransferRate {
  private static final long BATCH_BYTES = 32 << 10;
  private static final long PAUSE_NANOS_MAX = 200_000_000;

  /** How much unused capacity accumulates, so that time spent on the work itself counts. */
  private static final long BURST_NANOS = 100_000_000;

  private final TimeSource time;

  /** Guarded by this. */
  private final ByteRateLimiter limiter;

  public TransferRate(TimeSource time) {
    this.time = time;
    this.limiter = new ByteRateLimiter(time.nanos());
  }

  /**
   * Returns a function that counts bytes and blocks while they exceed the limit. It is used by one
   * thread at a time.
   *
   * @param bytesPerSecond 0 for no limit
   * @param check called regularly; throws to stop the task
   */
  public LongConsumer throttle(AsyncClient client, long bytesPerSecond, Runnable check) {
    return new LongConsumer() {
      private long pending;

      @Override
      public void accept(long bytes) {
        pending += bytes;
        if (pending < BATCH_BYTES) {
          return;
        }
        check.run();
        if (bytesPerSecond > 0) {
          long due = reserve(pending, bytesPerSecond);
          for (long left = due - time.nanos(); left > 0; left = due - time.nanos()) {
            pause(client, Duration.ofNanos(Math.min(left, PAUSE_NANOS_MAX)));
            check.run();
          }
        }
        pending = 0;
      }
    };
  }

  private synchronized long reserve(long bytes, long bytesPerSecond) {
    return limiter.reserve(time.nanos() - BURST_NANOS, bytes, bytesPerSecond);
  }

  /** Blocks the calling thread. */
  public static void pause(AsyncClient client, Duration duration) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    client.transactions().later(duration, () -> over.complete(null));
    client.await(over);
  }
}
