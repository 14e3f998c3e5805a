package io.arrowraft.server.flow;

import io.arrowraft.config.Configuration;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Objects;

/**
 * Limits beyond which a store slows new writes down, and beyond which it refuses them. Between soft
 * and hard bounds writes are let through at a falling rate.
 *
 * @param level0Files tables of one family that wait to be sorted in. The engine's own brakes begin
 *     at 40
 * @param fullBuffers write buffers of one family that wait to be flushed. The engine stops writers
 *     at 6
 * @param pendingCompactionBytes what compaction has still to rewrite
 * @param throttledBytesPerSecondMin the rate under throttling does not fall below this
 * @param delayMax a write that would have to wait longer for its turn is refused
 * @param queueDelayMax while writes queue up for longer than half of this, no more of them wait
 *     than are carried out within it
 * @param queuedWritesMin so many may always wait, however slow the store is
 * @param probeInterval how often the engine and the disk are looked at
 * @param memoryBytesMax for unpacked requests, answers under way, plans and pieces of snapshots
 *     together, see {@link MemoryLedger}
 */
@RecordBuilder
public record FlowLimits(
    Bounds level0Files,
    Bounds fullBuffers,
    Bounds pendingCompactionBytes,
    long throttledBytesPerSecondMin,
    Duration delayMax,
    Duration queueDelayMax,
    int queuedWritesMin,
    Duration probeInterval,
    long memoryBytesMax)
    implements FlowLimitsBuilder.With {

  /**
   * @param soft above it writes are slowed down
   * @param hard from here on they are refused
   */
  public record Bounds(long soft, long hard) {
    public Bounds {
      if (soft < 0 || hard <= soft) {
        throw new IllegalArgumentException("need 0 <= soft < hard, not " + soft + ", " + hard);
      }
    }

    /** 0 up to the soft bound, 1 and more from the hard one. */
    double severity(long value) {
      return value <= soft ? 0 : (double) (value - soft) / (hard - soft);
    }
  }

  /** Where RocksDB's own brakes stand; see the options of the data engine. */
  private static final long ENGINE_LEVEL0_FILES = 40;

  private static final long ENGINE_BUFFERS = 6;

  public FlowLimits {
    Objects.requireNonNull(level0Files, "level0Files");
    Objects.requireNonNull(fullBuffers, "fullBuffers");
    Objects.requireNonNull(pendingCompactionBytes, "pendingCompactionBytes");
    if (level0Files.hard() >= ENGINE_LEVEL0_FILES || fullBuffers.hard() >= ENGINE_BUFFERS) {
      throw new IllegalArgumentException(
          "level0Files and fullBuffers must be refused before the engine stops everybody, at "
              + ENGINE_LEVEL0_FILES
              + " and "
              + ENGINE_BUFFERS
              + ", not at "
              + level0Files.hard()
              + " and "
              + fullBuffers.hard());
    }
    if (memoryBytesMax < 1) {
      throw new IllegalArgumentException("memoryBytesMax must be positive, is " + memoryBytesMax);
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
          "need 0 <= delayMax < queueDelayMax and a positive probeInterval: "
              + delayMax
              + ", "
              + queueDelayMax
              + ", "
              + probeInterval);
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
