package io.arrowraft.server.coprocessor;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionSnapshot;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Bound on the time that a replica may take to catch up with its leader for a read. */
final class FreshnessBound {
  /** No read index is waited for so long anyway. */
  private static final long MILLIS_MAX = Duration.ofHours(1).toMillis();

  private FreshnessBound() {}

  /**
   * The snapshot if it comes in time, else {@code data_is_not_ready}; one that comes late is
   * closed.
   *
   * @param millis as in the request; 0: no bound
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
