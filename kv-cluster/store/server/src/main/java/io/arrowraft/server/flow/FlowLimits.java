package io.arrowraft.server.flow;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.Durations;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Objects;

/**
 * Thresholds at which a store throttles and rejects new writes. Between a soft and a hard
 * threshold, writes are admitted at a decreasing rate.
 *
 * @param level0Files level-0 files per column family; the engine itself starts stalling writes at
 *     40
 * @param fullBuffers memtables per column family that are waiting to be flushed; the engine stops
 *     writes at 6
 * @param pendingCompactionBytes bytes that compaction has yet to rewrite
 * @param throttledBytesPerSecondMin minimum write rate while throttled
 * @param lowPriorityBytesPerSecondMax rate limit for low-priority writes; 0 for none
 * @param delayMax maximum throttling delay; a write that would wait longer is rejected
 * @param queueDelayMax target queueing delay. While write latency exceeds half of this, the queue
 *     is limited to the number of writes that complete within it
 * @param queuedWritesMin number of writes that may always be queued, however slow the store is
 * @param probeInterval how often the engine and the disk are checked
 * @param memoryBytesMax total memory for decoded requests, in-flight responses, plans and snapshot
 *     chunks; see {@link StoreMemoryPool}
 */
@RecordBuilder
public record FlowLimits(
    Bounds level0Files,
    Bounds fullBuffers,
    Bounds pendingCompactionBytes,
    long throttledBytesPerSecondMin,
    long lowPriorityBytesPerSecondMax,
    Duration delayMax,
    Duration queueDelayMax,
    int queuedWritesMin,
    Duration probeInterval,
    long memoryBytesMax)
    implements FlowLimitsBuilder.With {

  /**
   * A pair of thresholds for one metric.
   *
   * @param soft writes are throttled above this value
   * @param hard writes are rejected at or above this value
   */
  public record Bounds(long soft, long hard) {
    public Bounds {
      if (soft < 0 || hard <= soft) {
        throw new IllegalArgumentException(
            "Thresholds must satisfy 0 <= soft < hard, but are " + soft + ", " + hard);
      }
    }

    /**
     * Returns 0 up to the soft threshold, rising linearly to 1 at the hard threshold and beyond 1
     * above it.
     */
    double severity(long value) {
      return value <= soft ? 0 : (double) (value - soft) / (hard - soft);
    }
  }

  /** RocksDB's write stall thresholds; see the options of the data engine. */
  private static final long ENGINE_LEVEL0_FILES = 40;

  private static final long ENGINE_BUFFERS = 6;

  public FlowLimits {
    Objects.requireNonNull(level0Files, "level0Files");
    Objects.requireNonNull(fullBuffers, "fullBuffers");
    Objects.requireNonNull(pendingCompactionBytes, "pendingCompactionBytes");
    if (level0Files.hard() >= ENGINE_LEVEL0_FILES || fullBuffers.hard() >= ENGINE_BUFFERS) {
      throw new IllegalArgumentException(
          "The hard limits of level0Files and fullBuffers must be below the engine's write stall"
              + " thresholds, "
              + ENGINE_LEVEL0_FILES
              + " and "
              + ENGINE_BUFFERS
              + ", but are "
              + level0Files.hard()
              + " and "
              + fullBuffers.hard());
    }
    if (memoryBytesMax < 1) {
      throw new IllegalArgumentException(
          "memoryBytesMax must be positive, but is " + memoryBytesMax);
    }
    if (throttledBytesPerSecondMin < 1 || queuedWritesMin < 1) {
      throw new IllegalArgumentException(
          "throttledBytesPerSecondMin and queuedWritesMin must be positive: "
              + throttledBytesPerSecondMin
              + ", "
              + queuedWritesMin);
    }
    if (delayMax.isNegative()
        || queueDelayMax.compareTo(delayMax) <= 0
        || probeInterval.isNegative()
        || probeInterval.isZero()) {
      throw new IllegalArgumentException(
          "Flow control requires 0 <= delayMax < queueDelayMax and a positive probeInterval: "
              + Durations.format(delayMax)
              + ", "
              + Durations.format(queueDelayMax)
              + ", "
              + Durations.format(probeInterval));
    }
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static FlowLimits defaults() {
    return from(StoreSettings.fixed());
  }

  public static FlowLimits from(Configuration settings) {
    return new FlowLimits(
        new Bounds(
            settings.get(StorageSettings.L0_FILES_SOFT),
            settings.get(StorageSettings.L0_FILES_HARD)),
        new Bounds(
            settings.get(StorageSettings.MEMTABLES_SOFT),
            settings.get(StorageSettings.MEMTABLES_HARD)),
        new Bounds(
            settings.get(StorageSettings.COMPACTION_BYTES_SOFT),
            settings.get(StorageSettings.COMPACTION_BYTES_HARD)),
        1L << 20,
        settings.get(StorageSettings.BACKGROUND_WRITE_RATE),
        Duration.ofMillis(100),
        settings.get(StorageSettings.QUEUE_DELAY),
        256,
        Duration.ofMillis(250),
        settings.get(MemorySettings.REQUEST_MEMORY));
  }

  public FlowLimits withQueue(Duration delay, int writesMin) {
    return with().queueDelayMax(delay).queuedWritesMin(writesMin).build();
  }
}
