package io.arrowraft.server.stream;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One consumer's cursor over the entries that one replica applies. Must be used by one thread at a
 * time, which may block on disk I/O. {@link #close} may be called from any thread.
 */
public final class ChangeStream implements AutoCloseable {
  /** The storage shared by all streams of a store. */
  record Sources(Engine engine, LogReplay log, Checkpoints checkpoints) {}

  private final long regionId;
  private final Subscriber subscriber;
  private final StreamBuffer buffer;
  private final Sources sources;
  private final Consumer<ChangeStream> unsubscribe;
  private final Deque<StreamEvent.Applied> replayed = new ArrayDeque<>();

  /**
   * Position after the last delivered event, or null if the next event is a snapshot. Also read by
   * log compaction.
   */
  private volatile StreamPosition position;

  private volatile boolean closed;
  private boolean begun;
  private long resolvedTs;

  ChangeStream(
      long regionId,
      Optional<StreamPosition> from,
      Subscriber subscriber,
      StreamBuffer buffer,
      Sources sources,
      Consumer<ChangeStream> unsubscribe) {
    this.regionId = regionId;
    this.position = from.orElse(null);
    this.subscriber = subscriber;
    this.buffer = buffer;
    this.sources = sources;
    this.unsubscribe = unsubscribe;
  }

  /**
   * Returns the next event. Returns empty if the stream is closed or has no event yet; the
   * subscriber is woken when there may be one.
   *
   * @throws io.arrowraft.storage.engine.EngineException if the replica's records cannot be read
   */
  public Optional<StreamEvent> poll() {
    while (!closed) {
      Optional<StreamEvent> next = next();
      if (next.isEmpty() || accept(next.get())) {
        return next;
      }
    }
    return Optional.empty();
  }

  /** Returns the position after the last event, or empty if the next event is a snapshot. */
  public Optional<StreamPosition> position() {
    return Optional.ofNullable(position);
  }

  /**
   * Records that the replica has applied its log up to {@code appliedIndex}, so that {@link #poll}
   * can return those entries immediately.
   */
  public void reach(long appliedIndex) {
    buffer.reach(appliedIndex);
  }

  /** Restarts the stream with a new {@link StreamEvent.Snapshot}. */
  public void restart() {
    position = null;
    replayed.clear();
  }

  /**
   * Persists the current position for {@link ChangeStreams#checkpointOf}. After a crash, an earlier
   * checkpoint may be found.
   *
   * @param state the consumer's own changes to the data engine, written atomically with the
   *     checkpoint
   * @throws IllegalStateException if the next event is a snapshot
   */
  public void checkpoint(WriteBatch state) {
    if (position == null) {
      throw new IllegalStateException(
          "The stream of region " + regionId + " has no position yet. Poll its snapshot first.");
    }
    sources.checkpoints().put(subscriber.name(), position, state);
  }

  /** Closes the subscription but keeps its checkpoint. Idempotent. */
  @Override
  public void close() {
    closed = true;
    buffer.close();
    unsubscribe.accept(this);
  }

  long regionId() {
    return regionId;
  }

  /**
   * Enqueues events and records that the replica has applied {@code index}. May be called from any
   * thread.
   */
  void offer(long index, List<StreamEvent> events) {
    buffer.reach(index);
    events.forEach(buffer::offer);
    subscriber.wakeUp().run();
  }

  private Optional<StreamEvent> next() {
    if (!begun) {
      // Entries applied before the subscription are not buffered, so record the applied index.
      RegionRecords.applyState(sources.engine(), regionId)
          .ifPresentOrElse(applied -> buffer.reach(applied.getAppliedIndex()), this::restart);
      begun = true;
    }
    if (position == null) {
      return snapshot();
    }
    if (replayed.isEmpty()) {
      Optional<StreamEvent> buffered = buffer.take(position.index());
      long missing = buffer.continuesAfter();
      if (buffered.isPresent() || missing <= position.index()) {
        return buffered;
      }
      replayed.addAll(sources.log().after(position, missing));
    }
    return replayed.isEmpty() ? snapshot() : Optional.of(replayed.remove());
  }

  /**
   * Advances the position past an event. Returns false if the event is obsolete and should be
   * skipped.
   */
  private boolean accept(StreamEvent event) {
    if (event instanceof StreamEvent.Logged entry) {
      position = position.after(entry);
      resolvedTs = entry instanceof StreamEvent.Merged ? 0 : resolvedTs;
    } else if (event instanceof StreamEvent.Resolved resolved) {
      if (resolved.region().getRegionEpoch().getVersion() != position.version()
          || !Timestamps.isAfter(resolved.timestamp(), resolvedTs)) {
        return false;
      }
      resolvedTs = resolved.timestamp();
    } else if (event instanceof StreamEvent.Ended) {
      close();
    }
    return true;
  }

  /**
   * Restarts the stream from an engine snapshot. Any snapshot is consistent, because data, range
   * and applied index change in the same batch.
   */
  private Optional<StreamEvent> snapshot() {
    restart();
    EngineSnapshot data = sources.engine().snapshot();
    try {
      RegionState state =
          RegionRecords.regionState(data, regionId).orElseGet(RegionState::getDefaultInstance);
      return switch (state.getPhase()) {
        case NORMAL, MERGING -> {
          long index = RegionRecords.applyState(data, regionId).orElseThrow().getAppliedIndex();
          position =
              StreamPosition.of(state.getRegion(), index, state.getPhase() == RegionPhase.MERGING);
          resolvedTs = 0;
          yield Optional.of(new StreamEvent.Snapshot(state.getRegion(), index, data));
        }
        case APPLYING -> Optional.empty();
        case TOMBSTONE, UNSPECIFIED, UNRECOGNIZED ->
            Optional.of(new StreamEvent.Ended(state.getMergedInto()));
      };
    } finally {
      if (position == null) {
        data.close();
      }
    }
  }
}
