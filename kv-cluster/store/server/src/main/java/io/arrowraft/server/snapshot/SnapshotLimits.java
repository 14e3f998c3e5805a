package io.arrowraft.server.snapshot;

import io.arrowraft.config.Configuration;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.StoreSettings;

/**
 * Limits on the resources that a store's snapshot transfers may use.
 *
 * @param sentMax maximum number of concurrent outgoing snapshots; a follower above the limit
 *     requests its snapshot again
 * @param receivedMax maximum number of concurrent incoming snapshots; further ones are rejected and
 *     resent later
 * @param bytesPerSecond total bandwidth limit, applied separately to each direction
 * @param chunkBytes target chunk size
 */
public record SnapshotLimits(int sentMax, int receivedMax, long bytesPerSecond, long chunkBytes) {
  public SnapshotLimits {
    if (sentMax < 1 || receivedMax < 1) {
      throw new IllegalArgumentException(
          "sentMax and receivedMax must be positive: " + sentMax + ", " + receivedMax);
    }
    if (chunkBytes < 1 || bytesPerSecond < chunkBytes) {
      throw new IllegalArgumentException(
          "Snapshot limits must satisfy 1 <= chunkBytes <= bytesPerSecond, but are "
              + chunkBytes
              + ", "
              + bytesPerSecond);
    }
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static SnapshotLimits defaults() {
    return from(StoreSettings.fixed());
  }

  public static SnapshotLimits from(Configuration settings) {
    return new SnapshotLimits(
        settings.get(RaftSettings.SNAPSHOTS_SENT),
        settings.get(RaftSettings.SNAPSHOTS_RECEIVED),
        settings.get(RaftSettings.SNAPSHOT_RATE),
        1L << 20);
  }

  public SnapshotLimits withBytesPerSecond(long bytes) {
    return new SnapshotLimits(sentMax, receivedMax, bytes, chunkBytes);
  }

  public SnapshotLimits withCounts(int sent, int received) {
    return new SnapshotLimits(sent, received, bytesPerSecond, chunkBytes);
  }
}
