package io.arrowraft.server.stream;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.runtime.Invariant;
import io.arrowraft.server.region.RegionSnapshot;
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
 * One consumer's cursor over what one replica applies. For one thread at a time, which may wait for
 * the disk; {@link #close} may be called by any.
 */
public final class ChangeStream implements AutoCloseable {
  /** What the streams of a store read and write. */
  record Sources(Engine engine, LogReplay log, Checkpoints checkpoints) {}

  private final long regionId;
  private final Subscriber subscriber;
  private final StreamBuffer buffer;
  private final Sources sources;
  private final Consumer<ChangeStream> unsubscribe;
  private final Deque<StreamEvent.Applied> replayed = new ArrayDeque<>();

  /** Null while a snapshot is due. Log compaction reads it. */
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
   * The next event; empty if there is none until the subscriber is woken, or the stream is closed.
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

  /** The place after the last event; empty while a snapshot is due. */
  public Optional<StreamPosition> position() {
    return Optional.ofNullable(position);
  }

  /**
   * Lets polling get as far as a view of the region without waiting: readers see an entry a moment
   * before streams hear of it.
   */
  public void reach(RegionSnapshot view) {
    Invariant.check(
        view.region().getId() == regionId, "a view of another region", "stream", regionId);
    reach(view.appliedIndex());
  }

  /** The same for an entry that the replica is known to have applied. */
  public void reach(long appliedIndex) {
    buffer.reach(appliedIndex);
  }

  /** Goes on with a new {@link StreamEvent.Snapshot}. */
  public void restart() {
    position = null;
    replayed.clear();
  }

  /**
   * Stores the position, for {@link ChangeStreams#checkpointOf}. A crash may leave an earlier one.
   *
   * @param state what the consumer keeps in the data engine; written with it, both or neither
   * @throws IllegalStateException while a snapshot is due
   */
  public void checkpoint(WriteBatch state) {
    if (position == null) {
      throw new IllegalStateException(
          "the stream of region " + regionId + " has no position: poll its snapshot first");
    }
    sources.checkpoints().put(subscriber.name(), position, state);
  }

  /** Ends the subscription; its checkpoint stays. Idempotent. */
  @Override
  public void close() {
    closed = true;
    buffer.close();
    unsubscribe.accept(this);
  }

  long regionId() {
    return regionId;
  }

  /** Takes events, and the news that the replica has applied {@code index}. Any thread. */
  void offer(long index, List<StreamEvent> events) {
    buffer.reach(index);
    events.forEach(buffer::offer);
    subscriber.wakeUp().run();
  }

  private Optional<StreamEvent> next() {
    if (!begun) {
      // Of what was applied before the subscription no event comes.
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

  /** Moves past an event; false if it tells nothing. */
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

  /** Data, range and applied index change in one batch, so any view of the engine will do. */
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
