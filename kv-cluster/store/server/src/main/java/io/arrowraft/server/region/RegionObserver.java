package io.arrowraft.server.region;

import io.arrowraft.proto.metapb.Region;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Receives the applied entries and lifecycle events of every region on a store. Calls for one
 * region are sequential and in log order; calls for different regions may come from different
 * threads. Implementations run on the apply loops and must not block.
 */
@FunctionalInterface
public interface RegionObserver {
  void onEvent(RegionEvent event);

  /**
   * Receives all events of one engine write together, for observers that must not see a partially
   * applied entry.
   *
   * @param events one or more events of a single region, plus the creation events of any regions
   *     split from it
   */
  default void onEvents(List<RegionEvent> events) {
    events.forEach(this::onEvent);
  }

  /**
   * Returns the index of the last log entry that this observer no longer needs. Later entries are
   * retained in the log. The caller may compact the log up to that index only once all earlier
   * writes to the data engine are durable. May be called from any thread.
   *
   * @param appliedIndex the region's applied index
   */
  default long releasedLog(long regionId, long appliedIndex) {
    return Long.MAX_VALUE;
  }

  /**
   * Replicates state that only this leader has, because the region's leadership is about to be
   * transferred or the region is about to be merged. Called on the region's event loop.
   *
   * @return a stage that completes within a few seconds. The handover proceeds even if it fails
   */
  default CompletionStage<Void> beforeHandover(Region region) {
    return CompletableFuture.completedFuture(null);
  }
}
