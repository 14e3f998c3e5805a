package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.build.BuiltColumns;
import io.arrowraft.coprocessor.columnar.build.ChunkBuild;
import io.arrowraft.coprocessor.columnar.build.ColumnBuild;
import io.arrowraft.coprocessor.columnar.build.VersionSink;
import io.arrowraft.coprocessor.columnar.delta.Change;
import io.arrowraft.coprocessor.columnar.directory.BuildStep;
import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.columnar.directory.ChunkDirectory;
import io.arrowraft.coprocessor.columnar.directory.ChunkEviction;
import io.arrowraft.coprocessor.columnar.directory.ChunkPart;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.server.columnar.FollowedRegion.BuildRequest;
import io.arrowraft.server.stream.ChangeStream;
import io.arrowraft.server.stream.StreamEvent;
import io.arrowraft.server.stream.Subscriber;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.mvcc.NewestVersionCursor;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Runs a store's chunk builds one step at a time, round-robin across regions. Each step opens a
 * separate change stream: the chunk is built from the stream's initial snapshot, and later events
 * become the chunk's delta. Initial builds, folds (rebuilds that merge the delta) and repairs all
 * use this path. Confined to the background worker.
 */
final class ChunkBuilds {
  /** A chunk that was read within this period is not evicted to free space for another. */
  static final Duration IN_USE = Duration.ofMinutes(10);

  static final Subscriber SUBSCRIBER =
      new Subscriber("columnar-build", FollowedRegions.BUFFER_BYTES_MAX, () -> {});

  private record Job(FollowedRegion region, BuildRequest demand, long readTs) {}

  private final ColumnarConfig config;
  private final ColumnarTier.Wiring wiring;
  private final FollowedRegions regions;
  private final ChunkStore store;
  private final ColumnarMeters meters;
  private final DeltaFeed feed;
  private long lastRegionId;

  ChunkBuilds(
      ColumnarConfig config,
      ColumnarTier.Wiring wiring,
      FollowedRegions regions,
      ChunkStore store,
      ColumnarMeters meters) {
    this.config = config;
    this.wiring = wiring;
    this.regions = regions;
    this.store = store;
    this.meters = meters;
    this.feed = new DeltaFeed(wiring.engine());
  }

  /** Runs one build step and returns the id of its region, or empty if no build is pending. */
  OptionalLong step() {
    Optional<Job> next = nextJob();
    if (next.isEmpty()) {
      return OptionalLong.empty();
    }
    Job job = next.get();
    lastRegionId = job.region().id;
    boolean continues = false;
    try (ChangeStream since = wiring.streams().subscribe(job.region().id, SUBSCRIBER)) {
      StreamEvent first = since.poll().orElse(null);
      if (first instanceof StreamEvent.Snapshot view) {
        try {
          continues = choose(job, view).map(step -> run(job, step, view, since)).orElse(false);
        } finally {
          view.data().close();
        }
      } else if (first instanceof StreamEvent.Ended) {
        // A region without chunks or builds may be forgotten before its own stream reports the end.
        regions.handOver(job.region());
      }
    } catch (CorruptDataException unreadable) {
      regions.dropCorrupt(job.region(), unreadable);
    } finally {
      if (!continues) {
        endPass(job);
      }
    }
    return OptionalLong.of(lastRegionId);
  }

  private Optional<Job> nextJob() {
    synchronized (regions) {
      return regions.all().stream()
          .filter(region -> !region.buildRequests.isEmpty())
          .min(
              Comparator.comparing((FollowedRegion region) -> region.id <= lastRegionId)
                  .thenComparingLong(region -> region.id))
          .map(
              region -> {
                BuildRequest oldest = region.buildRequests.values().iterator().next();
                return new Job(region, oldest, oldest.forQuery ? oldest.readTs : Long.MAX_VALUE);
              });
    }
  }

  private void endPass(Job job) {
    synchronized (regions) {
      BuildRequest ended = job.region().buildRequests.remove(job.demand().tableId);
      if (ended.needsAnotherPass && ended.forQuery) {
        job.region().requestBuild(ended.tableId, ended.readTs);
      } else if (ended.needsAnotherPass) {
        job.region().requestBackgroundBuild(ended.tableId);
      }
    }
  }

  private Optional<BuildStep> choose(Job job, StreamEvent.Snapshot view) {
    synchronized (regions) {
      return !regions.isDisabled(job.demand().tableId)
              && regions.catchUp(job.region(), view.region(), view.index())
          ? job.region().nextStep(job.demand().tableId, job.demand().rest, view.region())
          : Optional.empty();
    }
  }

  /**
   * Runs one chunk build step. Returns false if the current build pass over the table must stop;
   * the next query then starts a new pass.
   */
  private boolean run(Job job, BuildStep step, StreamEvent.Snapshot view, ChangeStream since) {
    if (!hasSpaceFor(job, step)) {
      meters.rejected.increment();
      advance(job, step.range().end()); // Later steps may rebuild chunks, which is still allowed.
      return true;
    }
    boolean done =
        step instanceof BuildStep.NewChunk wanted
            ? build(job, wanted, view, since)
            : widen(job, (BuildStep.MoreColumns) step, view);
    if (!done) {
      meters.abandoned.increment();
    }
    return done;
  }

  private boolean hasSpaceFor(Job job, BuildStep step) {
    synchronized (regions) {
      // Tables that exceed the disk limit together would otherwise evict each other forever.
      if (!job.demand().forQuery && regions.isDiskFull()) {
        return false;
      }
      return wiring.acceptsWrites().getAsBoolean()
          && ((step instanceof BuildStep.NewChunk wanted && wanted.fold())
              || ChunkEviction.freeDiskSpace(
                  regions.directories(),
                  config.diskBytesMax(),
                  wiring.time().nanos() - IN_USE.toNanos()));
    }
  }

  private void advance(Job job, Bytes key) {
    synchronized (regions) {
      job.demand().rest = new KeyRange(key, job.demand().rest.end());
    }
  }

  private boolean build(
      Job job, BuildStep.NewChunk step, StreamEvent.Snapshot view, ChangeStream since) {
    ChunkBuild build = new ChunkBuild(step, job.readTs(), config.chunkRowsMax());
    scan(view, step.range(), build);
    ChunkBuild.Result result = build.finish();
    Chunk chunk =
        new Chunk(
            result.header(),
            store.add(result.keys()),
            result.delta(),
            view.index(),
            wiring.time().nanos());
    chunk.addColumns(result.columns().attempted(), stored(result.columns()));
    boolean installed = false;
    try {
      installed = install(job, chunk, view, since);
    } finally {
      if (!installed) {
        chunk.parts().forEach(store::discard);
      }
    }
    if (installed) {
      (step.fold() ? meters.folded : meters.built).increment();
    }
    return installed;
  }

  private boolean install(Job job, Chunk chunk, StreamEvent.Snapshot view, ChangeStream since) {
    FollowedRegion region = job.region();
    synchronized (regions) {
      if (!regions.catchUp(region, view.region(), view.index())
          || !replay(since, region.index(), chunk)) {
        return false;
      }
      region.directory.put(chunk);
      boolean lacksColumns =
          region.directory.nextStep(chunk.header().tableId(), chunk.range()).isPresent();
      regions.limitDeltas();
      advance(
          job,
          lacksColumns && region.directory.contains(chunk)
              ? chunk.range().start()
              : chunk.range().end());
      return true;
    }
  }

  /**
   * Applies to a new chunk the changes that were written to its region while the chunk was being
   * built. Returns false if the chunk cannot be brought up to date.
   */
  private boolean replay(ChangeStream since, long upToEntry, Chunk chunk) {
    ChunkDirectory alone = new ChunkDirectory(config.chunkRowsMax(), dropped -> {});
    alone.put(chunk);
    since.reach(upToEntry);
    while (since.position().orElseThrow().index() < upToEntry) {
      StreamEvent event = since.poll().orElse(null);
      if (event instanceof StreamEvent.Applied applied) {
        feed.apply(applied, alone);
      } else if (event instanceof StreamEvent.Snapshot snapshot) {
        snapshot.data().close();
        return false;
      } else if (!(event instanceof StreamEvent.LeaderChanged)) {
        return false;
      }
    }
    return alone.contains(chunk);
  }

  private boolean widen(Job job, BuildStep.MoreColumns step, StreamEvent.Snapshot view) {
    Chunk chunk = step.chunk();
    Optional<ColumnBuild.Result> result =
        store
            .keys(chunk.keys())
            .flatMap(
                keys -> {
                  ColumnBuild build =
                      new ColumnBuild(keys, chunk.delta().horizon(), step.columns());
                  scan(view, step.range(), build);
                  return build.finish();
                });
    Map<ScanColumn, ChunkPart> parts =
        result.map(built -> stored(built.columns())).orElse(Map.of());
    synchronized (regions) {
      ChunkDirectory directory = job.region().directory;
      if (directory.contains(chunk)
          && result.filter(built -> built.isPaddingHiddenBy(chunk.delta())).isPresent()) {
        chunk.addColumns(result.get().columns().attempted(), parts);
        meters.widened.increment();
        return true;
      }
      parts.values().forEach(store::discard);
      directory.drop(chunk);
      return false;
    }
  }

  private Map<ScanColumn, ChunkPart> stored(BuiltColumns columns) {
    Map<ScanColumn, ChunkPart> parts = new LinkedHashMap<>();
    columns.packed().forEach((column, packed) -> parts.put(column, store.add(packed)));
    return parts;
  }

  private static void scan(StreamEvent.Snapshot view, KeyRange range, VersionSink sink) {
    try (NewestVersionCursor versions =
        new NewestVersionCursor(view.data(), Memcomparable.encode(range))) {
      Optional<NewestVersionCursor.Version> next = versions.next();
      while (next.isPresent() && sink.add(next.get().key(), changeOf(next.get()))) {
        next = versions.next();
      }
    }
  }

  private static Change changeOf(NewestVersionCursor.Version version) {
    return version.value().isPresent()
        ? Change.put(version.sinceTs(), 0, version.value().get())
        : Change.delete(version.sinceTs(), 0);
  }
}
