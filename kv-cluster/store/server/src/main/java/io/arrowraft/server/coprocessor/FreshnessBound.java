package io.arrowraft.server.coprocessor;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionSnapshot;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Limits how long a replica read waits for the replica to catch up with its leader. */
final class FreshnessBound {
  /**
   * Largest wait limit that is enforced. Larger limits are ignored, because no read index request
   * waits this long.
   */
  private static final long MILLIS_MAX = Duration.ofHours(1).toMillis();

  private FreshnessBound() {}

  /**
   * Returns the snapshot if it is ready in time, and otherwise fails with {@code
   * data_is_not_ready}. A snapshot that arrives late is closed.
   *
   * @param millis the time limit from the request; 0 means no limit
   */
  static CompletionStage<RegionSnapshot> within(
      long millis, long regionId, EventLoop timers, CompletionStage<RegionSnapshot> caughtUp) {
    if (millis <= 0 || millis > MILLIS_MAX) {
      return caughtUp;
    }
    Duration bound = Duration.ofMillis(millis);
    CompletableFuture<RegionSnapshot> bounded = new CompletableFuture<>();
    Timer timer =
        timers.schedule(
            bound,
            () -> bounded.completeExceptionally(RegionErrors.dataIsNotReady(regionId, bound)));
    caughtUp.whenComplete(
        (snapshot, failure) -> {
          timer.cancel();
          if (failure != null) {
            bounded.completeExceptionally(failure);
          } else if (!bounded.complete(snapshot)) {
            snapshot.close();
          }
        });
    return bounded;
  }
}
