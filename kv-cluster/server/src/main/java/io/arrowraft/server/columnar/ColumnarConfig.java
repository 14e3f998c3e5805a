package io.arrowraft.server.columnar;

import io.arrowraft.config.Configuration;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Bounds of the columnar tier of one store. Beyond each, answers are slower and the same.
 *
 * @param chunkRowsMax most rows of a chunk
 * @param scanRowsMin rows that a plan has to read of a region for its columns to be built there
 * @param cacheBytesMax heap for columns; others are read from the disk when a plan needs them
 * @param deltaBytesMax heap for the rows that have changed since their chunks were built
 * @param diskBytesMax chunks are added while they take less than this; 0: none are built
 * @param checkpointInterval how often it is stored which rows have changed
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
          "chunkRowsMax must be 1 to " + CHUNK_ROWS_LIMIT + ", is " + chunkRowsMax);
    }
    if (scanRowsMin < 0 || cacheBytesMax < 0 || deltaBytesMax < 0 || diskBytesMax < 0) {
      throw new IllegalArgumentException(
          "columnar bounds must be 0 or more: scanRowsMin=%d, cacheBytesMax=%d,"
                  .formatted(scanRowsMin, cacheBytesMax)
              + " deltaBytesMax=%d, diskBytesMax=%d".formatted(deltaBytesMax, diskBytesMax));
    }
    if (checkpointInterval.isNegative() || checkpointInterval.isZero()) {
      throw new IllegalArgumentException(
          "checkpointInterval must be positive, is " + checkpointInterval);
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

  /** A range of fewer rows is a look-up, which is not worth a chunk's columns. */
  int rangeRowsMin() {
    return scanRowsMin / 16;
  }
}
