package io.arrowraft.server.stream;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.List;

/** An element of a region's {@link ChangeStream}. */
public sealed interface StreamEvent {
  /**
   * The state of the region as of an entry. It replaces all of the consumer's state, including the
   * range and the resolved timestamp. It may already contain the files of an {@link Ingested} event
   * that follows.
   *
   * @param data a snapshot of the whole store; the consumer must read only the region's range and
   *     must close it
   */
  record Snapshot(Region region, long index, EngineSnapshot data) implements StreamEvent {}

  /** An event for a log entry. It advances the stream's position by one. */
  sealed interface Logged extends StreamEvent {
    long index();
  }

  /**
   * An entry that did not change the region's range.
   *
   * @param mutations keys and values in storage format, which must not be modified; empty if the
   *     entry was rejected or has no data
   */
  record Applied(long index, List<WriteBatch.Operation> mutations) implements Logged {}

  /**
   * A split. The streams of the new regions start at {@link StreamPosition#startOf}.
   *
   * @param region this region after the split
   */
  record Split(long index, Region region, List<Region> children) implements Logged {}

  /** A merge of this region into a neighbor was prepared or rolled back. No data changes. */
  record MergeStateChanged(long index, Region region, boolean merging) implements Logged {}

  /**
   * A merge into this region. A consumer that has read the source region's stream to its last entry
   * has all the data; any other consumer must call {@link ChangeStream#restart}. Earlier resolved
   * timestamps do not apply to the new range.
   *
   * @param region the merged region, covering both ranges
   * @param sourceIndex index of the source region's last entry
   */
  record Merged(long index, Region region, Region source, long sourceIndex) implements Logged {}

  /**
   * A file import, whose versions may be below the resolved timestamp. A consumer that needs them
   * must call {@link ChangeStream#restart}.
   *
   * @param keys spans the keys of the files, encoded like region boundaries
   */
  record Ingested(long index, KeyRange keys) implements Logged {}

  /**
   * This replica gained or lost leadership. The stream continues in both cases. A consumer that is
   * far behind may receive only the last change.
   */
  record LeaderChanged(boolean leads, long term) implements StreamEvent {}

  /**
   * Guarantees that the stream has delivered every transactional commit in {@code region} at or
   * below {@code timestamp}. A commit record may still be delivered again when it is rewritten with
   * a GC fence.
   */
  record Resolved(Region region, long timestamp) implements StreamEvent {}

  /**
   * The final event: the store has no replica of the region. The log is deleted with the replica,
   * so a lagging consumer may have missed entries.
   *
   * @param mergedInto the local region that now holds the data; 0 if the data is gone
   */
  record Ended(long mergedInto) implements StreamEvent {}
}
