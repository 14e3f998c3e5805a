package io.arrowraft.backup.log;

import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.WallClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/**
 * The target of a point-in-time restore.
 *
 * @param at all commits up to and including this timestamp are restored
 * @param allowIncomplete whether to restore even if the log has a gap for the selected data
 * @param temporary a local directory with space for the newest version of each logged key
 * @param bufferBytes the memory for sorting the log
 */
public record PointInTime(Timestamp at, boolean allowIncomplete, Path temporary, long bufferBytes) {
  /**
   * Returns the timestamp that covers every commit acknowledged up to a time.
   *
   * @throws BackupException if the location has no log, or timestamps were ahead of the clock then
   */
  public static Timestamp timestampAt(BackupStorage storage, Instant time) throws IOException {
    WallClock clock = new LogFolder(storage).requireState().clock();
    try {
      return clock.timestampAt(time.toEpochMilli());
    } catch (IllegalArgumentException ahead) {
      throw new BackupException(ahead.getMessage(), ahead);
    }
  }

  /** Returns a target with the default options. */
  public static PointInTime of(Timestamp at) {
    return new PointInTime(at, false, Path.of(System.getProperty("java.io.tmpdir")), 64 << 20);
  }
}
