package io.arrowraft.server.stream;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionObserver;
import io.arrowraft.storage.engine.Engine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Manages the change streams of one store: registers subscribers and feeds them region events.
 * Thread-safe.
 */
public final class ChangeStreams implements RegionObserver {
  /** Maximum total size of the writes buffered for all streams. */
  static final int BUFFER_BYTES_MAX = 32 << 20;

  private final ChangeStream.Sources sources;
  private final long lagEntriesMax;
  private final Semaphore bufferBytes = new Semaphore(BUFFER_BYTES_MAX);

  /** Open streams by region id. The lists are immutable. */
  private final ConcurrentMap<Long, List<ChangeStream>> open = new ConcurrentHashMap<>();

  /**
   * Loads the checkpoints. The instance must be registered as an observer before the store's
   * replicas start.
   *
   * @param lagEntriesMax the log is not retained for consumers that lag by more entries than this
   */
  public ChangeStreams(Engine engine, LogStore logs, long lagEntriesMax) {
    this.sources =
        new ChangeStream.Sources(engine, new LogReplay(engine, logs), new Checkpoints(engine));
    this.lagEntriesMax = lagEntriesMax;
  }

  /**
   * Opens a stream that starts with a snapshot, or ends immediately if the region is not on this
   * store.
   */
  public ChangeStream subscribe(long regionId, Subscriber subscriber) {
    return add(regionId, Optional.empty(), subscriber);
  }

  /**
   * Opens a stream that resumes after a position, or starts with a snapshot if the log no longer
   * has the following entries.
   */
  public ChangeStream subscribe(StreamPosition from, Subscriber subscriber) {
    return add(from.regionId(), Optional.of(from), subscriber);
  }

  /**
   * Returns the position that a subscriber last saved with {@link ChangeStream#checkpoint}.
   * Checkpoints are removed with the replica.
   */
  public Optional<StreamPosition> checkpointOf(String subscriber, long regionId) {
    return sources.checkpoints().find(subscriber, regionId);
  }

  /** Returns all checkpoints of a subscriber, ordered by region id. */
  public List<StreamPosition> checkpointsOf(String subscriber) {
    return sources.checkpoints().ofConsumer(subscriber);
  }

  /** Removes a checkpoint, so that the log is no longer retained for it. */
  public void deleteCheckpoint(String subscriber, long regionId) {
    sources.checkpoints().delete(subscriber, regionId);
  }

  private ChangeStream add(long regionId, Optional<StreamPosition> from, Subscriber subscriber) {
    StreamBuffer buffer = new StreamBuffer(subscriber.bufferBytesMax(), bufferBytes);
    ChangeStream stream =
        new ChangeStream(regionId, from, subscriber, buffer, sources, this::remove);
    open.merge(
        regionId,
        List.of(stream),
        (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
    return stream;
  }

  private void remove(ChangeStream stream) {
    open.computeIfPresent(
        stream.regionId(),
        (regionId, streams) -> {
          List<ChangeStream> rest =
              streams.stream().filter(other -> !other.equals(stream)).toList();
          return rest.isEmpty() ? null : rest;
        });
  }

  private List<ChangeStream> of(long regionId) {
    return open.getOrDefault(regionId, List.of());
  }

  @Override
  public long releasedLog(long regionId, long appliedIndex) {
    return Stream.concat(
            sources.checkpoints().all(regionId).stream(),
            of(regionId).stream().flatMap(stream -> stream.position().stream()))
        .mapToLong(StreamPosition::index)
        .filter(index -> appliedIndex - index <= lagEntriesMax)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  @Override
  public void onEvent(RegionEvent event) {
    onEvents(List.of(event));
  }

  @Override
  public void onEvents(List<RegionEvent> events) {
    List<ChangeStream> streams = of(events.get(0).regionId());
    if (!streams.isEmpty()) {
      List<StreamEvent> translated = translate(events);
      streams.forEach(stream -> stream.offer(0, translated));
    }
    for (RegionEvent event : events) {
      if (event instanceof RegionEvent.Merged merged) {
        end(merged.source().getId(), merged.regionId());
      } else if (event instanceof RegionEvent.Destroyed) {
        end(event.regionId(), 0);
      } else if (event instanceof RegionEvent.Created created) {
        jump(event.regionId(), created.appliedIndex());
      } else if (event instanceof RegionEvent.SnapshotInstalled installed) {
        jump(event.regionId(), installed.appliedIndex());
      }
    }
  }

  private void jump(long regionId, long appliedIndex) {
    of(regionId).forEach(stream -> stream.offer(appliedIndex, List.of()));
  }

  private void end(long regionId, long mergedInto) {
    of(regionId).forEach(stream -> stream.offer(0, List.of(new StreamEvent.Ended(mergedInto))));
    sources.checkpoints().delete(regionId);
  }

  /**
   * Converts region events to stream events. A split, merge or ingest entry produces two region
   * events: {@code Applied} and an event that describes its effect. The second replaces the first,
   * so that no stream position falls between them.
   */
  private static List<StreamEvent> translate(List<RegionEvent> events) {
    List<StreamEvent> translated = new ArrayList<>(events.size());
    for (RegionEvent event : events) {
      int last = translated.size() - 1;
      if (event instanceof RegionEvent.Applied applied) {
        translated.add(new StreamEvent.Applied(applied.index(), applied.mutations()));
      } else if (event instanceof RegionEvent.Split split) {
        Map<Boolean, List<Region>> own =
            split.parts().stream()
                .collect(Collectors.partitioningBy(part -> part.getId() == split.regionId()));
        translated.set(
            last,
            new StreamEvent.Split(
                split.index(), own.get(true).get(0), List.copyOf(own.get(false))));
      } else if (event instanceof RegionEvent.Merged merged) {
        translated.set(
            last,
            new StreamEvent.Merged(
                merged.index(), merged.region(), merged.source(), merged.sourceIndex()));
      } else if (event instanceof RegionEvent.MergeStateChanged changed) {
        translated.set(
            last,
            new StreamEvent.MergeStateChanged(
                changed.index(), changed.region(), changed.mergeIndex() != 0));
      } else if (event instanceof RegionEvent.Ingested ingested) {
        translated.set(last, new StreamEvent.Ingested(ingested.index(), ingested.keys()));
      } else if (event instanceof RegionEvent.LeaderGained gained) {
        translated.add(new StreamEvent.LeaderChanged(true, gained.term()));
      } else if (event instanceof RegionEvent.LeaderLost lost) {
        translated.add(new StreamEvent.LeaderChanged(false, lost.term()));
      }
    }
    return translated;
  }
}
