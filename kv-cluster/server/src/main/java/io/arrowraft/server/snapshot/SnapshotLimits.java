package io.arrowraft.server.snapshot;

import io.arrowraft.config.Configuration;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.StoreSettings;

/**
 * Limits on what snapshots may take of a store.
 *
 * @param sentMax on their way out at a time; a follower that finds no place asks again
 * @param receivedMax on their way in at a time; further ones are refused, and sent again later
 * @param bytesPerSecond of all that go out together, and of all that come in together
 * @param chunkBytes about how large a piece is
 */
public record SnapshotLimits(int sentMax, int receivedMax, long bytesPerSecond, long chunkBytes) {
  public SnapshotLimits {
    if (sentMax < 1 || receivedMax < 1) {
      throw new IllegalArgumentException(
          "sentMax and receivedMax must be positive: " + sentMax + ", " + receivedMax);
    }
    if (chunkBytes < 1 || bytesPerSecond < chunkBytes) {
      throw new IllegalArgumentException(
          "need 1 <= chunkBytes <= bytesPerSecond: " + chunkBytes + ", " + bytesPerSecond);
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
