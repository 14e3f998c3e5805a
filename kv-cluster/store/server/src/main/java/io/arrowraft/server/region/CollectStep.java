package io.arrowraft.server.region;

import io.arrowraft.proto.store.RetainedRange;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.List;

/**
 * A batch of versions that garbage collection removes from a region in one command.
 *
 * @param safePoint the GC safe point; reads below it are rejected once this step is applied
 * @param viewIndex applied index of the snapshot from which the removals were computed
 * @param removals deletions of stored keys, all within the region
 * @param garbageChange amount to add to the region's garbage count
 * @param retained the ranges that are collected only up to their own timestamps
 */
public record CollectStep(
    long safePoint,
    long viewIndex,
    List<WriteBatch.Operation> removals,
    long garbageChange,
    List<RetainedRange> retained) {
  public CollectStep {
    removals = List.copyOf(removals);
    retained = List.copyOf(retained);
  }

  /** Creates a step without retained ranges. */
  public CollectStep(
      long safePoint, long viewIndex, List<WriteBatch.Operation> removals, long garbageChange) {
    this(safePoint, viewIndex, removals, garbageChange, List.of());
  }
}
