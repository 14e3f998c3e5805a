package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.keys.WallClock;
import io.arrowraft.pd.client.PdClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Converts the times that users specify to timestamps of a running cluster. Thread-safe. */
public record ClusterTime(Transactions transactions) {
  /** The tolerated skew between the caller's clock and the cluster's. */
  public static final Duration AHEAD_MAX = Duration.ofSeconds(5);

  /**
   * Returns the timestamp that covers every commit acknowledged up to the end of a millisecond.
   * Waits for a time that is at most {@link #AHEAD_MAX} ahead. For a later one, the result is in
   * the future.
   *
   * @return a future that fails with {@link ErrorCode#INVALID_ARGUMENT} if timestamps were ahead of
   *     the clock at that time
   */
  public CompletableFuture<Timestamp> timestampAt(long millis) {
    return transactions
        .timestamp()
        .thenCompose(
            now ->
                millis >= now.physicalMillis()
                        && millis <= now.physicalMillis() + AHEAD_MAX.toMillis()
                    ? transactions.after(new Timestamp(Timestamps.lastOf(millis)))
                    : CompletableFuture.completedFuture(now))
        .thenCompose(passed -> clock())
        .thenApply(clock -> convert(clock, millis));
  }

  /** Returns the relation between the clock and the timestamps since the GC safe point. */
  public CompletableFuture<WallClock> clock() {
    return transactions.calls().callPlacement(PdClient::wallClock);
  }

  private static Timestamp convert(WallClock clock, long millis) {
    try {
      return clock.timestampAt(millis);
    } catch (IllegalArgumentException ahead) {
      throw new InvalidRequestException(ErrorCode.INVALID_ARGUMENT, ahead.getMessage(), ahead);
    }
  }
}
