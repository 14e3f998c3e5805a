package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.stream.ChangeStreams;
import io.arrowraft.server.stream.StreamPosition;
import io.arrowraft.storage.engine.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Checkpoints that let chunks survive a restart. A checkpoint consists of a region's manifest and a
 * position in its change stream. Later changes are replayed from the Raft log; if the log no longer
 * has them, the chunks are dropped.
 */
final class ChunkCheckpoints {
  /** Chunks and columns that no plan has used for this long are dropped. */
  static final Duration UNUSED_MAX = Duration.ofDays(2);

  private final FollowedRegions regions;
  private final ChangeStreams streams;
  private final ChunkStore store;
  private final TimeSource time;

  /** Regions that have a manifest. Guarded by {@link #regions}. */
  private final SortedSet<Long> stored = new TreeSet<>();

  ChunkCheckpoints(
      FollowedRegions regions, ChangeStreams streams, ChunkStore store, TimeSource time) {
    this.regions = regions;
    this.streams = streams;
    this.store = store;
    this.time = time;
  }

  /**
   * Restores the column chunks that were checkpointed before the store restarted. Must be called
   * before any chunk build.
   */
  void recover() {
    SortedSet<Long> parts = new TreeSet<>();
    SortedSet<Long> found = new TreeSet<>();
    for (StreamPosition at : streams.checkpointsOf(FollowedRegions.SUBSCRIBER)) {
      List<Chunk> chunks = store.chunksAt(at, time.nanos()).orElse(List.of());
      chunks.stream().flatMap(Chunk::parts).forEach(part -> parts.add(part.id()));
      found.add(at.regionId());
      synchronized (regions) {
        stored.add(at.regionId());
        chunks.forEach(regions.follow(at).directory::adopt);
      }
    }
    regions.limitDeltas();
    store.retain(found, parts);
  }

  /** Checkpoints a region's chunks, or deletes its checkpoint if it has none. */
  void save(long regionId) {
    synchronized (regions) {
      Optional<FollowedRegion> region = regions.find(regionId);
      region.ifPresent(
          found -> found.directory.evictUnusedSince(time.nanos() - UNUSED_MAX.toNanos()));
      Optional<StreamPosition> position =
          region
              .filter(found -> !found.directory.isEmpty())
              .flatMap(found -> found.stream.position());
      if (position.isPresent()) {
        // After a crash between these two writes, the manifest and the stream checkpoint have
        // different log indexes, and the chunks are rebuilt.
        store.saveManifest(position.get(), region.get().directory.chunks());
        region.get().stream.checkpoint(new WriteBatch());
        stored.add(regionId);
      } else if (stored.remove(regionId)) {
        streams.deleteCheckpoint(FollowedRegions.SUBSCRIBER, regionId);
        store.deleteManifest(regionId);
      }
    }
  }
}
