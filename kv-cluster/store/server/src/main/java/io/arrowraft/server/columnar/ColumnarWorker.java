package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.storage.engine.EngineException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the columnar tier's background work, one iteration at a time. Each iteration updates the
 * chunk deltas, builds one chunk and writes any checkpoints that are due. An idle worker has no
 * task or timer.
 */
final class ColumnarWorker {
  private static final Logger LOG = LoggerFactory.getLogger(ColumnarWorker.class);

  /**
   * Batching delay that avoids waking a thread for every applied write. Reads never wait for it.
   */
  private static final Duration BATCHING_DELAY = Duration.ofMillis(20);

  private final ColumnarConfig config;
  private final ColumnarTier.Wiring wiring;
  private final ChunkStore store;
  private final FollowedRegions regions;
  private final ChunkBuilds builds;
  private final ChunkCheckpoints checkpoints;

  private final NavigableSet<Long> woken = new ConcurrentSkipListSet<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicBoolean checkpointDue = new AtomicBoolean();
  private final AtomicReference<ChunkPolicies> policies = new AtomicReference<>();
  private volatile boolean running;

  // Regions that need a checkpoint. Guarded by this; the monitor is held for a whole iteration of
  // the worker.
  private final Set<Long> unsaved = new TreeSet<>();
  private boolean checkpointScheduled;
  private boolean recovered;

  ColumnarWorker(
      ColumnarConfig config, ColumnarTier.Wiring wiring, ChunkStore store, ColumnarMeters meters) {
    this.config = config;
    this.wiring = wiring;
    this.store = store;
    this.regions = new FollowedRegions(config, wiring, store, this::wakeUp);
    this.builds = new ChunkBuilds(config, wiring, regions, store, meters);
    this.checkpoints = new ChunkCheckpoints(regions, wiring.streams(), store, wiring.time());
  }

  FollowedRegions regions() {
    return regions;
  }

  void start() {
    running = true;
    schedule(Duration.ZERO);
  }

  /**
   * Waits for the worker's current iteration to finish and checkpoints the positions of all change
   * streams.
   */
  void stop() {
    running = false;
    synchronized (this) {
      try {
        if (recovered) {
          feedWoken();
          saveAll();
        }
      } catch (EngineException failure) {
        LOG.atWarn()
            .setCause(failure)
            .log("Failed to checkpoint column chunks at shutdown; the previous checkpoints remain");
      }
    }
  }

  /** Schedules a region for processing. Does not block. */
  void wakeUp(long regionId) {
    woken.add(regionId);
    schedule(BATCHING_DELAY);
  }

  /** Schedules policies to be applied, replacing any that are still waiting. Does not block. */
  void apply(ChunkPolicies latest) {
    policies.set(latest);
    schedule(Duration.ZERO);
  }

  private void schedule(Duration delay) {
    if (running && scheduled.compareAndSet(false, true)) {
      wiring.timers().schedule(delay, this::submit);
    }
  }

  private void submit() {
    try {
      wiring.background().execute(this::turn);
    } catch (RejectedExecutionException closed) {
      // The worker queues at most one task at a time, so a rejection means that the store is
      // stopping.
      scheduled.set(false);
    }
  }

  private synchronized void turn() {
    boolean more = false;
    try {
      more = running && work();
    } finally {
      if (more) {
        submit();
      } else {
        scheduled.set(false);
        if (!woken.isEmpty() || checkpointDue.get() || policies.get() != null) {
          schedule(BATCHING_DELAY);
        }
      }
    }
  }

  /**
   * Runs one iteration of background work. Returns true if another iteration should follow
   * immediately.
   */
  private boolean work() {
    if (!recovered) {
      checkpoints.recover();
      recovered = true;
    }
    boolean behind = feedWoken();
    ChunkPolicies latest = policies.getAndSet(null);
    if (latest != null) {
      latest.apply(regions, wiring.time().nanos());
    }
    OptionalLong built = builds.step();
    built.ifPresent(woken::add);
    store.sweep();
    if (checkpointDue.getAndSet(false)) {
      checkpointScheduled = false;
      saveAll();
    } else if (!unsaved.isEmpty() && !checkpointScheduled) {
      checkpointScheduled = true;
      wiring.timers().schedule(config.checkpointInterval(), this::onCheckpointDue);
    }
    return behind || built.isPresent();
  }

  private void onCheckpointDue() {
    checkpointDue.set(true);
    schedule(Duration.ZERO);
  }

  private boolean feedWoken() {
    boolean behind = false;
    for (long regionId : List.copyOf(woken)) {
      woken.remove(regionId);
      unsaved.add(regionId);
      synchronized (regions) {
        if (regions.find(regionId).map(this::updateRegion).orElse(false)) {
          woken.add(regionId);
          behind = true;
        }
      }
    }
    return behind;
  }

  /**
   * Updates a region's chunk deltas and requests any rebuilds needed to merge deltas into their
   * chunks. Returns true if the region's change stream may have more events.
   */
  private boolean updateRegion(FollowedRegion region) {
    boolean more = regions.feed(region, Long.MAX_VALUE);
    for (Chunk chunk : region.directory.chunks()) {
      if (chunk.needsFold(config.chunkRowsMax()) && chunk.requestFold()) {
        region.requestBuild(chunk.header().tableId(), chunk.lastReadTs());
      }
    }
    if (region.directory.isEmpty() && region.buildRequests.isEmpty()) {
      regions.unfollow(region);
    }
    return more;
  }

  private void saveAll() {
    unsaved.forEach(checkpoints::save);
    unsaved.clear();
  }
}
