package io.arrowraft.server.apply;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks key ranges that a replica has deleted and that have not been written since. A client whose
 * range deletion times out retries it repeatedly; this class turns the retries into no-ops.
 *
 * <p>Only a few ranges are tracked, and they are not persisted. Confined to the apply thread.
 */
final class EmptiedRanges {
  private static final int MAX_RANGES = 16;

  private record Emptied(ColumnFamily family, KeyRange range) {
    private boolean covers(Emptied other) {
      return family == other.family && other.range.within(range).equals(other.range);
    }
  }

  private final Deque<Emptied> ranges = new ArrayDeque<>();

  /**
   * Records the next operation to be applied. Returns false if the operation deletes a range that
   * is already empty and can therefore be skipped.
   */
  boolean changes(WriteBatch.Operation operation) {
    if (operation instanceof WriteBatch.Put put) {
      if (!ranges.isEmpty()) {
        ranges.removeIf(
            emptied -> emptied.family == put.family() && emptied.range.contains(put.key()));
      }
      return true;
    }
    if (operation instanceof WriteBatch.DeleteRange range) {
      return empties(new Emptied(range.family(), KeyRange.of(range.start(), range.end())));
    }
    return true;
  }

  private boolean empties(Emptied next) {
    for (Emptied known : ranges) {
      if (known.covers(next)) {
        return false;
      }
    }
    ranges.removeIf(next::covers);
    if (ranges.size() == MAX_RANGES) {
      ranges.removeFirst();
    }
    ranges.addLast(next);
    return true;
  }

  /** Clears all ranges. Called when data arrives through a snapshot, a merge or an ingest. */
  void clear() {
    ranges.clear();
  }
}
