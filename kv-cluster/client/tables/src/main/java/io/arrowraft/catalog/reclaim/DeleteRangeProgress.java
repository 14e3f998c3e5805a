package io.arrowraft.catalog.reclaim;

import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import java.util.Optional;

/**
 * Progress of reclaiming the space of a dropped table or index.
 *
 * @param id identifies the task
 * @param waitsFor timestamp that the GC safe point must pass before deletion starts; empty until a
 *     client first examines the task
 * @param next the first key that has not been deleted yet; empty until deletion starts
 */
public record DeleteRangeProgress(
    long id, KeyRange keys, Optional<Timestamp> waitsFor, Optional<Bytes> next) {
  static DeleteRangeProgress of(DeleteRangeTask reclaim) {
    return new DeleteRangeProgress(
        reclaim.id(),
        reclaim.keys(),
        reclaim.droppedBy() == 0
            ? Optional.empty()
            : Optional.of(SchemaLease.endOf(new Timestamp(reclaim.droppedBy()))),
        Optional.of(reclaim.next()).filter(key -> !key.isEmpty()));
  }
}
