package io.arrowraft.server.gc;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.store.RetainedRange;
import io.arrowraft.proto.store.Retention;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.flow.FlowController;
import io.arrowraft.server.region.CollectStep;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.state.Retentions;
import io.arrowraft.server.txn.InternalCall;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.server.txn.SnapshotReads;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.mvcc.GarbageScan;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Removes old versions from a region led by this store, one page at a time. For each page, it scans
 * for garbage, proposes the removals in the snapshot's term, waits until they are applied and then
 * pauses. An interrupted pass leaves the region consistent but only partly collected; only the last
 * command corrects the garbage count. Thread-safe.
 */
final class GcPass {
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration BUSY_PAUSE = Duration.ofMillis(500);
  private static final long SECOND_NANOS = 1_000_000_000L;

  private final RegionStore regions;
  private final SnapshotReads reads;
  private final FlowController flow;
  private final EventLoop timers;
  private final TimeSource time;
  private final GcConfig config;
  private final Counter removed;
  private volatile boolean stopped;

  /**
   * Creates the component that runs GC passes.
   *
   * @param flow reports when the engine is overloaded
   * @param removed counts removed records
   */
  GcPass(
      RegionStore regions,
      SnapshotReads reads,
      FlowController flow,
      EventLoop timers,
      TimeSource time,
      GcConfig config,
      Counter removed) {
    this.regions = regions;
    this.reads = reads;
    this.flow = flow;
    this.timers = timers;
    this.time = time;
    this.config = config;
    this.removed = removed;
  }

  /** Parameters of a pass over one region. */
  private record Run(RegionView region, long safePoint, List<RetainedRange> retained) {
    RegionContext request(TimeSource time) {
      return new RegionContext(
          region.region().getId(),
          region.region().getRegionEpoch(),
          region.peer(),
          0,
          false,
          Deadline.after(PAGE_TIMEOUT, time));
    }
  }

  /** The region's record before a pass, with the term and applied index of its snapshot. */
  private record Start(Retention retention, long term, long index) {}

  /** A key range that is collected up to one timestamp. */
  private record Part(KeyRange keys, long safePoint) {}

  /**
   * The parts that a pass has yet to scan.
   *
   * @param coverRegion false if a retained range is omitted, because its timestamp has not advanced
   */
  private record Parts(Queue<Part> waiting, boolean coverRegion) {
    static Parts of(Run run, Retention before) {
      KeyRange region = RegionBounds.of(run.region().region()).range();
      Queue<Part> parts = new ArrayDeque<>();
      boolean coverRegion = true;
      Bytes next = region.start();
      for (RetainedRange range : run.retained()) {
        KeyRange keys = Retentions.keysOf(range);
        if (!keys.start().equals(next)) {
          parts.add(new Part(new KeyRange(next, keys.start()), run.safePoint()));
        }
        if (Timestamps.isAfter(range.getSince(), Retentions.since(before, keys).orElse(0))) {
          parts.add(new Part(keys, range.getSince()));
        } else {
          coverRegion = false;
        }
        next = keys.end();
      }
      if (run.retained().isEmpty() || !next.equals(region.end())) {
        parts.add(new Part(new KeyRange(next, region.end()), run.safePoint()));
      }
      return new Parts(parts, coverRegion);
    }
  }

  /**
   * A scanned page, with the term in which its snapshot was confirmed and the snapshot's applied
   * index.
   */
  private record Read(GarbageScan.Page page, long term, long index) {}

  /** Stops running GC passes before they scan their next page of versions. */
  void stop() {
    stopped = true;
  }

  /**
   * Runs a GC pass over a region.
   *
   * @param retained the region's ranges that are collected only up to their own timestamps
   * @param hasGarbage false to only record these ranges in the region
   * @return a stage that fails if the region has moved
   */
  CompletionStage<Void> run(
      RegionView region, long safePoint, List<RetainedRange> retained, boolean hasGarbage) {
    Run run = new Run(region, safePoint, retained);
    return reads
        .read(
            run.request(time),
            InternalCall.INSTANCE,
            snapshot ->
                new Start(
                    Retentions.stored(snapshot.data(), snapshot.region()),
                    snapshot.term(),
                    snapshot.appliedIndex()))
        .thenCompose(
            start -> {
              Retention before = start.retention();
              if (before.getRangesCount() > 0
                  && Timestamps.isAfter(before.getCollected(), safePoint)) {
                // Another leader has read the policy later, and this store must not undo that.
                return CompletableFuture.completedFuture(null);
              }
              return retain(run, start)
                  .thenCompose(
                      applied ->
                          hasGarbage
                              ? next(run, Parts.of(run, before), 0)
                              : CompletableFuture.completedFuture(null));
            });
  }

  /** Replicates the retained ranges if they have changed. */
  private CompletionStage<Void> retain(Run run, Start start) {
    return Retentions.granted(start.retention(), run.retained())
            .equals(start.retention().getRangesList())
        ? CompletableFuture.completedFuture(null)
        : regions.collect(
            run.request(time),
            start.term(),
            new CollectStep(run.safePoint(), start.index(), List.of(), 0, run.retained()));
  }

  private CompletionStage<Void> next(Run run, Parts parts, long leftBefore) {
    return parts.waiting().isEmpty()
        ? CompletableFuture.completedFuture(null)
        : page(
            run, parts, GarbageScan.Position.startOf(parts.waiting().element().keys()), leftBefore);
  }

  private CompletionStage<Void> page(
      Run run, Parts parts, GarbageScan.Position from, long leftBefore) {
    if (stopped) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("The store is shutting down."));
    }
    if (flow.severity() > 0) {
      return pause(BUSY_PAUSE).thenCompose(rested -> page(run, parts, from, leftBefore));
    }
    long since = time.nanos();
    Part part = parts.waiting().element();
    return reads
        .read(run.request(time), InternalCall.INSTANCE, snapshot -> scanPage(snapshot, part, from))
        .thenCompose(
            read -> {
              GarbageScan.Page page = read.page();
              long left = leftBefore + page.remaining();
              if (page.nextPage().isEmpty()) {
                parts.waiting().remove();
              }
              boolean isCounted = parts.waiting().isEmpty() && parts.coverRegion();
              return remove(run, read, isCounted ? left - run.region().garbage() : 0)
                  .thenCompose(
                      applied ->
                          page.nextPage().isEmpty()
                              ? next(run, parts, left)
                              : pause(rest(page, time.nanos() - since))
                                  .thenCompose(
                                      rested -> page(run, parts, page.nextPage().get(), left)));
            });
  }

  private Read scanPage(RegionSnapshot snapshot, Part part, GarbageScan.Position from) {
    return new Read(
        GarbageScan.run(snapshot.data(), part.keys(), part.safePoint(), from, config.page()),
        snapshot.term(),
        snapshot.appliedIndex());
  }

  private CompletionStage<Void> remove(Run run, Read read, long correction) {
    GarbageScan.Page page = read.page();
    if (page.writes().isEmpty() && correction == 0) {
      return CompletableFuture.completedFuture(null);
    }
    List<WriteBatch.Operation> removals = new ArrayList<>();
    page.writes().forEach(key -> removals.add(new WriteBatch.Delete(ColumnFamily.WRITE, key)));
    page.values().forEach(key -> removals.add(new WriteBatch.Delete(ColumnFamily.DEFAULT, key)));
    return regions
        .collect(
            run.request(time),
            read.term(),
            new CollectStep(run.safePoint(), read.index(), removals, correction, run.retained()))
        .thenRun(() -> removed.increment(page.writes().size()));
  }

  /**
   * Returns the pause after a page: the time that the page took, or longer if the rate limit
   * requires it.
   */
  private Duration rest(GarbageScan.Page page, long tookNanos) {
    long paid = page.writes().size() * SECOND_NANOS / config.removalsPerSecond();
    return Duration.ofNanos(Math.max(tookNanos, paid));
  }

  private CompletionStage<Void> pause(Duration span) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    timers.schedule(span, () -> over.complete(null));
    return over;
  }
}
