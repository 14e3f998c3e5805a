package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.columnar.directory.ChunkDirectory;
import io.arrowraft.coprocessor.columnar.directory.ChunkEviction;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.stream.ChangeStream;
import io.arrowraft.server.stream.ChangeStreams;
import io.arrowraft.server.stream.StreamEvent;
import io.arrowraft.server.stream.StreamPosition;
import io.arrowraft.server.stream.Subscriber;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the regions of a store that have chunks or pending builds, and applies their stream events
 * to the chunks. Its monitor guards all of these regions, because splits, merges and budgets span
 * regions.
 */
final class FollowedRegions {
  static final String SUBSCRIBER = "columnar";
  static final int BUFFER_BYTES_MAX = 4 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(FollowedRegions.class);

  /**
   * Maximum bytes of a change stream processed at a time. A read whose snapshot is further ahead of
   * the chunk deltas falls back to row storage.
   */
  private static final long SLICE_BYTES = 4 << 20;

  private static final int COUNTS_PER_BUDGET = 64;

  private final NavigableMap<Long, FollowedRegion> regions = new TreeMap<>();
  private final ColumnarConfig config;
  private final ChangeStreams streams;
  private final ChunkHandover handover;
  private final TimeSource time;
  private final DeltaFeed feed;
  private final ChunkStore store;
  private final LongConsumer wakeUp;
  private long uncountedBytes;
  private Set<Long> disabledTables = Set.of();

  /**
   * Creates an empty set of regions.
   *
   * @param wakeUp schedules a region for the background worker; must not block
   */
  FollowedRegions(
      ColumnarConfig config, ColumnarTier.Wiring wiring, ChunkStore store, LongConsumer wakeUp) {
    this.config = config;
    this.streams = wiring.streams();
    this.handover = wiring.handover();
    this.time = wiring.time();
    this.feed = new DeltaFeed(wiring.engine());
    this.store = store;
    this.wakeUp = wakeUp;
  }

  synchronized Optional<FollowedRegion> find(long regionId) {
    return Optional.ofNullable(regions.get(regionId));
  }

  synchronized boolean follows(FollowedRegion region) {
    return region.equals(regions.get(region.id));
  }

  synchronized List<FollowedRegion> all() {
    return List.copyOf(regions.values());
  }

  synchronized List<ChunkDirectory> directories() {
    return regions.values().stream().map(region -> region.directory).toList();
  }

  synchronized long sum(ToLongFunction<Chunk> measure) {
    return ChunkEviction.sum(directories(), measure);
  }

  /** Returns whether the chunks have reached their disk limit. */
  boolean isDiskFull() {
    return sum(Chunk::storedBytes) >= config.diskBytesMax();
  }

  /** Sets the tables that must have no chunks, and drops those that they have. */
  synchronized void disable(Set<Long> tableIds) {
    disabledTables = tableIds;
    if (!tableIds.isEmpty()) {
      directories().forEach(each -> each.dropIf(chunk -> isDisabled(chunk.header().tableId())));
    }
  }

  synchronized boolean isDisabled(long tableId) {
    return disabledTables.contains(tableId);
  }

  synchronized int pendingBuilds() {
    return regions.values().stream().mapToInt(region -> region.buildRequests.size()).sum();
  }

  /**
   * Subscribes to a region's change stream from a position and starts tracking the region with no
   * chunks. Replaces any existing state for the region.
   */
  synchronized FollowedRegion follow(StreamPosition from) {
    long id = from.regionId();
    FollowedRegion region =
        new FollowedRegion(
            id,
            streams.subscribe(
                from, new Subscriber(SUBSCRIBER, BUFFER_BYTES_MAX, () -> wakeUp.accept(id))),
            new ChunkDirectory(
                config.chunkRowsMax(),
                chunk -> {
                  chunk.parts().forEach(store::discard);
                  wakeUp.accept(id);
                }));
    find(id).ifPresent(this::unfollow);
    regions.put(id, region);
    wakeUp.accept(id);
    return region;
  }

  /**
   * Requests a table's missing chunks and columns in a replica, and returns whether there may be
   * any.
   */
  synchronized boolean requestBackgroundBuild(
      Region replica, long tableId, List<ScanColumn> columns, long now) {
    Optional<FollowedRegion> found =
        find(replica.getId()).or(() -> position(replica).map(this::follow));
    if (found.isEmpty()) {
      return false;
    }
    FollowedRegion region = found.get();
    boolean behind = feed(region, Long.MAX_VALUE);
    region.directory.requestColumns(tableId, columns, now);
    boolean missing = region.nextStep(tableId, TableKeys.tableRange(tableId), replica).isPresent();
    if (missing) {
      region.requestBackgroundBuild(tableId);
    }
    return missing || behind;
  }

  /** Returns a replica's current position, or empty if it has been removed. */
  private Optional<StreamPosition> position(Region replica) {
    try (ChangeStream stream = streams.subscribe(replica.getId(), ChunkBuilds.SUBSCRIBER)) {
      if (stream.poll().orElse(null) instanceof StreamEvent.Snapshot snapshot) {
        snapshot.data().close();
        return stream.position();
      }
      return Optional.empty();
    }
  }

  /** Drops a region's chunks and closes its stream. Idempotent. */
  synchronized void unfollow(FollowedRegion region) {
    region.stream.close();
    region.directory.clear();
    regions.remove(region.id, region);
    wakeUp.accept(region.id);
  }

  /**
   * Updates the deltas to a snapshot's applied index. Returns false if the chunks cannot serve that
   * snapshot.
   */
  synchronized boolean catchUp(FollowedRegion region, Region viewed, long appliedIndex) {
    if (region.index() < appliedIndex) {
      region.stream.reach(appliedIndex);
      feed(region, appliedIndex);
    }
    return follows(region) && region.covers(viewed, appliedIndex);
  }

  /** Processes a slice of a region's stream. Returns true if more events may be available. */
  synchronized boolean feed(FollowedRegion region, long upToEntry) {
    if (region.feeding) {
      return false;
    }
    region.feeding = true;
    long bytes = 0;
    try {
      while (bytes < SLICE_BYTES && region.index() < upToEntry) {
        Optional<StreamEvent> next = region.stream.poll();
        if (next.isEmpty()) {
          break;
        }
        if (next.get() instanceof StreamEvent.Applied applied) {
          bytes += feed.apply(applied, region.directory);
        } else {
          applyRegionEvent(region, next.get());
        }
      }
    } catch (CorruptDataException unreadable) {
      dropCorrupt(region, unreadable);
    } catch (RuntimeException failure) {
      unfollow(region); // An entry was only partly applied.
      throw failure;
    } finally {
      region.feeding = false;
    }
    fed(bytes);
    return bytes >= SLICE_BYTES;
  }

  /**
   * Drops the chunks of a corrupt replica. Reads fall back to row storage, where the corruption is
   * detected and reported.
   */
  synchronized void dropCorrupt(FollowedRegion region, CorruptDataException unreadable) {
    LOG.atWarn()
        .addKeyValue("region", region.id)
        .addKeyValue("problem", unreadable.getMessage())
        .log("Dropped the region's column chunks because its rows cannot be read");
    unfollow(region);
  }

  /**
   * Counts processed bytes and enforces the delta memory limit. Summing the sizes of all deltas is
   * slow, so the limit is checked only after they may have grown significantly.
   */
  private void fed(long bytes) {
    uncountedBytes += bytes;
    if (uncountedBytes > config.deltaBytesMax() / COUNTS_PER_BUDGET) {
      limitDeltas();
    }
  }

  synchronized void limitDeltas() {
    uncountedBytes = 0;
    ChunkEviction.limitDeltas(directories(), config.deltaBytesMax());
  }

  private void applyRegionEvent(FollowedRegion region, StreamEvent event) {
    if (event instanceof StreamEvent.Snapshot snapshot) {
      snapshot.data().close();
      rebuild(region);
    } else if (event instanceof StreamEvent.Ingested ingested) {
      dropImported(region, ingested.keys());
    } else if (event instanceof StreamEvent.Split split) {
      split.children().forEach(child -> moveChunksToChild(region, child));
      replaceOverlapping(region, region, split.region());
      region.directory.narrowTo(RegionBounds.of(split.region()).range());
    } else if (event instanceof StreamEvent.Merged merged) {
      find(merged.source().getId()).ifPresent(source -> mergeChunks(region, source, merged));
    } else if (event instanceof StreamEvent.Ended ended) {
      find(ended.mergedInto()).ifPresent(target -> feed(target, Long.MAX_VALUE));
      if (ended.mergedInto() == 0) {
        handOver(region);
      }
      unfollow(region);
    }
  }

  /** Passes the built and the requested columns of a removed replica to another replica. */
  synchronized void handOver(FollowedRegion region) {
    List<TableScan> tables = region.directory.requestedScans();
    if (!tables.isEmpty()) {
      handover.handOver(region.id, tables);
    }
  }

  private void moveChunksToChild(FollowedRegion parent, Region child) {
    if (find(child.getId()).filter(known -> !known.directory.isEmpty()).isEmpty()) {
      FollowedRegion followed = follow(StreamPosition.startOf(child));
      parent.directory.moveTo(followed.directory, RegionBounds.of(child).range());
      replaceOverlapping(parent, followed, child);
      followed.inheritBuilds(parent, time.nanos());
    }
  }

  /** Requests builds in one part of a split for the parent's chunks that span a split key. */
  private static void replaceOverlapping(FollowedRegion parent, FollowedRegion part, Region range) {
    for (Chunk chunk : parent.directory.chunks()) {
      ChunkDirectory.plainPart(chunk.range(), RegionBounds.of(range).range())
          .filter(inPart -> !inPart.equals(chunk.range()))
          .ifPresent(inPart -> part.requestReplacement(chunk));
    }
  }

  private static void rebuild(FollowedRegion region) {
    region.directory.chunks().forEach(region::requestReplacement);
    region.directory.clear();
  }

  /**
   * Drops the chunks that an import has changed. A chunk that was never read is left to {@link
   * ChunkPolicies}, because the load that is still running may overwrite it repeatedly.
   */
  private static void dropImported(FollowedRegion region, KeyRange encoded) {
    for (Chunk chunk : region.directory.chunks()) {
      if (Memcomparable.encode(chunk.range()).intersection(encoded).isPresent()) {
        if (chunk.lastReadTs() != 0) {
          region.requestReplacement(chunk);
        }
        region.directory.drop(chunk);
      }
    }
  }

  private void mergeChunks(
      FollowedRegion target, FollowedRegion source, StreamEvent.Merged merged) {
    feed(source, merged.sourceIndex());
    if (source.index() == merged.sourceIndex()) {
      source.directory.moveTo(target.directory, RegionBounds.of(merged.source()).range());
    }
    target.inheritBuilds(source, time.nanos());
    unfollow(source);
  }
}
