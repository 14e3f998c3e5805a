package io.arrowraft.server.region;

import io.arrowraft.storage.engine.WriteBatch;
import java.util.List;

/**
 * A batch of versions that garbage collection removes from a region in one command.
 *
 * @param safePoint the GC safe point; reads below it are rejected once this step is applied
 * @param viewIndex applied index of the snapshot from which the removals were computed
 * @param removals deletions of stored keys, all within the region
 * @param garbageChange amount to add to the region's garbage count
 */
public record CollectStep(
    long safePoint, long viewIndex, List<WriteBatch.Operation> removals, long garbageChange) {
  public CollectStep {
    removals = List.copyOf(removals);
  }
}
