package io.arrowraft.server.columnar;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.Durations;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Limits of a store's columnar tier. Reaching a limit slows queries down but does not change their
 * results.
 *
 * @param chunkRowsMax maximum number of rows per chunk
 * @param scanRowsMin minimum number of rows that a plan must read from a region to trigger a build
 *     of its columns there
 * @param cacheBytesMax heap limit for cached columns; other columns are read from disk on demand
 * @param deltaBytesMax heap limit for rows that have changed since their chunks were built
 * @param diskBytesMax disk usage at which no more chunks are added; 0 disables builds
 * @param checkpointInterval how often the set of changed rows is persisted
 */
@RecordBuilder
public record ColumnarConfig(
    int chunkRowsMax,
    int scanRowsMin,
    long cacheBytesMax,
    long deltaBytesMax,
    long diskBytesMax,
    Duration checkpointInterval)
    implements ColumnarConfigBuilder.With {
  private static final int CHUNK_ROWS_LIMIT = 65_536;

  public ColumnarConfig {
    if (chunkRowsMax < 1 || chunkRowsMax > CHUNK_ROWS_LIMIT) {
      throw new IllegalArgumentException(
          "chunkRowsMax must be between 1 and " + CHUNK_ROWS_LIMIT + ", but is " + chunkRowsMax);
    }
    if (scanRowsMin < 0 || cacheBytesMax < 0 || deltaBytesMax < 0 || diskBytesMax < 0) {
      throw new IllegalArgumentException(
          "Columnar limits must not be negative: scanRowsMin=%d, cacheBytesMax=%d,"
                  .formatted(scanRowsMin, cacheBytesMax)
              + " deltaBytesMax=%d, diskBytesMax=%d".formatted(deltaBytesMax, diskBytesMax));
    }
    if (checkpointInterval.isNegative() || checkpointInterval.isZero()) {
      throw new IllegalArgumentException(
          "checkpointInterval must be positive, but is " + Durations.format(checkpointInterval));
    }
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static ColumnarConfig defaults() {
    return from(StoreSettings.fixed());
  }

  public static ColumnarConfig from(Configuration settings) {
    return new ColumnarConfig(
        settings.get(StorageSettings.COLUMNAR_CHUNK_ROWS),
        settings.get(StorageSettings.COLUMNAR_SCAN_ROWS),
        settings.get(MemorySettings.COLUMNAR_CACHE),
        settings.get(MemorySettings.COLUMNAR_DELTA),
        settings.get(StorageSettings.COLUMNAR_DISK),
        settings.get(StorageSettings.COLUMNAR_CHECKPOINT_INTERVAL));
  }

  /**
   * Returns the minimum number of rows in a key range for which reading column chunks is
   * worthwhile. Smaller ranges are treated as point lookups.
   */
  int rangeRowsMin() {
    return scanRowsMin / 16;
  }
}
