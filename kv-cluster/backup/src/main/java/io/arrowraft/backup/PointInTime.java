package io.arrowraft.backup;

import io.arrowraft.keys.Timestamp;
import java.nio.file.Path;

/**
 * The target of a point-in-time restore.
 *
 * @param at all commits up to and including this timestamp are restored
 * @param allowIncomplete whether to restore even if the log has a gap for the selected data
 * @param temporary a local directory with space for the newest version of each logged key
 * @param bufferBytes the memory for sorting the log
 */
public record PointInTime(Timestamp at, boolean allowIncomplete, Path temporary, long bufferBytes) {
  /** Returns a target with the default options. */
  public static PointInTime of(Timestamp at) {
    return new PointInTime(at, false, Path.of(System.getProperty("java.io.tmpdir")), 64 << 20);
  }
}
