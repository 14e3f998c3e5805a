package io.arrowraft.simulation.stream;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.stream.ChangeStream;
import io.arrowraft.server.stream.StreamEvent;
import io.arrowraft.server.stream.StreamPosition;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.mvcc.MvccKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The consumer of one replica's stream. Owned by the loop of its {@link StreamConsumer}. */
final class ReplicaCopy {
  /** The state of the copy as of a log index. */
  record State(Region region, long index, RowCopy rows, long resolvedTs) {}

  private final StreamConsumer consumer;
  private final long regionId;
  private final ChangeStream stream;

  /** Resolved timestamps to verify once the copy has caught up with the disk. */
  private final List<Long> uncompared = new ArrayList<>();

  private Region region;
  private long index;
  private RowCopy rows;
  private long resolvedTs;
  private long queriedUpTo;
  private boolean ended;

  /**
   * Creates a consumer.
   *
   * @param known the state at the stream's position, if it has one
   */
  ReplicaCopy(StreamConsumer consumer, long regionId, ChangeStream stream, Optional<State> known) {
    this.consumer = consumer;
    this.regionId = regionId;
    this.stream = stream;
    known.ifPresent(
        state ->
            adopt(
                new State(
                    state.region(),
                    state.index(),
                    state.rows().part(KeyRange.ALL),
                    state.resolvedTs())));
  }

  ChangeStream stream() {
    return stream;
  }

  boolean hasEnded() {
    return ended;
  }

  boolean isResolved() {
    return resolvedTs != 0;
  }

  /** Returns the current state, or empty while waiting for a snapshot. */
  Optional<State> state() {
    return stream.position().map(position -> part(region, index));
  }

  /** Consumes all available events. */
  void drain() {
    try {
      for (Optional<StreamEvent> next = stream.poll(); next.isPresent(); next = stream.poll()) {
        take(next.get());
      }
    } catch (CorruptDataException corruption) {
      stream.restart();
      consumer
          .store()
          .regions()
          .reportCorrupt(
              regionId, "a stream's snapshot cannot be read: " + corruption.getMessage());
    }
    if (!ended && stream.position().isPresent() && !uncompared.isEmpty()) {
      compare();
    }
  }

  private void take(StreamEvent event) {
    if (event instanceof StreamEvent.Logged entry) {
      if (entry.index() != index + 1) {
        violation("entry " + entry.index() + " arrived directly after entry " + index);
      }
      index = entry.index();
    }
    if (event instanceof StreamEvent.Snapshot snapshot) {
      try (EngineSnapshot data = snapshot.data()) {
        RowCopy read = RowCopy.of(data, RegionBounds.of(snapshot.region()).range());
        adopt(new State(snapshot.region(), snapshot.index(), read, 0));
      }
    } else if (event instanceof StreamEvent.Applied applied) {
      applied.mutations().forEach(mutation -> rows.apply(mutation).ifPresent(this::committed));
    } else if (event instanceof StreamEvent.Split split) {
      for (Region child : split.children()) {
        StreamPosition start = StreamPosition.startOf(child);
        consumer.follow(start, part(child, start.index()));
      }
      adopt(part(split.region(), index));
    } else if (event instanceof StreamEvent.MergeStateChanged changed) {
      region = changed.region();
    } else if (event instanceof StreamEvent.Merged merged) {
      consumer
          .lastStateOf(merged.source().getId())
          .filter(source -> source.index() == merged.sourceIndex())
          .ifPresentOrElse(source -> absorb(source, merged.region()), stream::restart);
    } else if (event instanceof StreamEvent.Ingested) {
      stream.restart();
    } else if (event instanceof StreamEvent.Resolved resolved) {
      resolvedTs = Math.max(resolvedTs, resolved.timestamp());
      uncompared.add(resolved.timestamp());
    } else if (event instanceof StreamEvent.Ended) {
      ended = true;
    }
  }

  private void committed(Bytes storedKey) {
    long commitTs = MvccKeys.timestamp(storedKey.unsafeArray());
    if (!Timestamps.isAfter(commitTs, resolvedTs)) {
      violation(
          "a commit arrived at or below the resolved timestamp %d: commit timestamp %d, entry %d, key %s"
              .formatted(resolvedTs, commitTs, index, storedKey));
    }
  }

  private void absorb(State source, Region both) {
    rows.addAll(source.rows());
    adopt(new State(both, index, rows, Math.min(resolvedTs, source.resolvedTs())));
  }

  private State part(Region part, long at) {
    return new State(part, at, rows.part(RegionBounds.of(part).range()), resolvedTs);
  }

  private void adopt(State state) {
    region = state.region();
    index = state.index();
    rows = state.rows();
    resolvedTs = state.resolvedTs();
  }

  private void compare() {
    try (RegionSnapshot view = new RegionSnapshot(region, 0, index, consumer.disk().snapshot())) {
      RegionPhase phase = RegionRecords.regionState(view.data(), regionId).orElseThrow().getPhase();
      if (phase == RegionPhase.APPLYING) {
        return;
      }
      long safePoint = consumer.store().regions().safePoint();
      for (long timestamp : uncompared) {
        if (timestamp >= safePoint) {
          CopyAudit.differenceOfRows(rows, view, timestamp).ifPresent(this::violation);
        }
      }
      if (phase == RegionPhase.NORMAL && safePoint < resolvedTs) {
        // The first query is the longest, and the second one can use the index after an import.
        for (long after : List.of(safePoint + 1, Math.max(safePoint, queriedUpTo))) {
          CopyAudit.differenceOfChanges(view, after, resolvedTs).ifPresent(this::violation);
        }
        queriedUpTo = resolvedTs;
      }
      uncompared.clear();
    }
  }

  private void violation(String what) {
    consumer.violation("stream of region " + regionId + ": " + what);
  }
}
