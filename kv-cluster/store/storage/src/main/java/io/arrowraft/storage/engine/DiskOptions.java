package io.arrowraft.storage.engine;

import io.arrowraft.runtime.Durations;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Settings for the disk that holds a node's data directory.
 *
 * @param manualWalFlush whether the engines buffer their write-ahead logs in process memory until a
 *     sync, so that killing the process loses unsynced writes as a power failure would; for crash
 *     tests
 * @param reservedBytes size of a placeholder file that is released when the disk is full so that
 *     the node can start; 0 for no file
 * @param lowSpaceBytesMax free space in bytes below which the node rejects new data; the smaller of
 *     this and {@code lowSpacePercent} applies
 * @param lowSpacePercent the same threshold as a percentage of disk capacity
 * @param locks when to compact away the tombstones of released locks
 */
@RecordBuilder
public record DiskOptions(
    boolean manualWalFlush,
    long reservedBytes,
    long lowSpaceBytesMax,
    int lowSpacePercent,
    LockCompaction locks)
    implements DiskOptionsBuilder.With {

  /**
   * Controls full compaction of the lock column family. Names and defaults follow TiKV's {@code
   * raftstore.lock-cf-compact-interval} and {@code raftstore.lock-cf-compact-bytes-threshold}.
   *
   * @param interval time between checks
   * @param bytesThreshold bytes that must have been written to the column family since the last
   *     compaction to trigger another
   */
  public record LockCompaction(Duration interval, long bytesThreshold) {
    public LockCompaction {
      if (interval.isZero() || interval.isNegative() || bytesThreshold < 1) {
        throw new IllegalArgumentException(
            "lock-cf-compact-interval and lock-cf-compact-bytes-threshold must be positive, but"
                + " were "
                + Durations.format(interval)
                + " and "
                + bytesThreshold);
      }
    }

    public static LockCompaction defaults() {
      return new LockCompaction(Duration.ofMinutes(10), 256L << 20);
    }
  }

  public DiskOptions {
    if (reservedBytes < 0 || lowSpaceBytesMax < 0) {
      throw new IllegalArgumentException(
          "reservedBytes and lowSpaceBytesMax must not be negative: "
              + reservedBytes
              + ", "
              + lowSpaceBytesMax);
    }
    if (lowSpacePercent < 0 || lowSpacePercent > 50) {
      throw new IllegalArgumentException(
          "lowSpacePercent must be between 0 and 50, but was " + lowSpacePercent);
    }
  }

  /**
   * Returns the defaults: no placeholder file, and new data is rejected when free space falls below
   * the smaller of 2 GiB and 5% of the disk.
   */
  public static DiskOptions defaults() {
    return new DiskOptions(false, 0, 2L << 30, 5, LockCompaction.defaults());
  }

  public DiskOptions withLowSpace(long bytesMax, int percent) {
    return with().lowSpaceBytesMax(bytesMax).lowSpacePercent(percent).build();
  }

  /** Returns the free space below which new data is rejected on a disk of the given capacity. */
  public long lowSpaceBytes(long capacityBytes) {
    return Math.min(lowSpaceBytesMax, capacityBytes / 100 * lowSpacePercent);
  }
}
