package io.arrowraft.backup;

import io.arrowraft.backup.directory.BackupChain;
import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.log.LogFolder;
import io.arrowraft.backup.log.LogState;
import io.arrowraft.backup.log.LogWindow;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.keys.WallClock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Deletes the backups and log files that no restore within a retention period needs.
 *
 * @param keptFrom the start of the period
 * @param backups the numbers of the backups to delete, newest first
 * @param logFiles the number of log files to delete
 */
public record BackupPruning(
    Timestamp keptFrom, List<Integer> backups, int logFiles, long logBytes) {

  /**
   * Prunes a location. The period ends at the newest restorable time rather than at the present, so
   * that a location whose backups have stopped does not lose its history.
   *
   * <p>Every file is deleted before the files that it depends on: backups before their bases, and
   * all backups before the log. After a crash, everything that is listed can still be restored.
   */
  public static BackupPruning run(BackupStorage storage, Duration keep, boolean dryRun)
      throws IOException {
    BackupDirectory directory = new BackupDirectory(storage);
    directory.requireNumbers();
    LogFolder log = new LogFolder(storage);
    Optional<LogState> state = log.state();
    TreeMap<Long, Integer> backups = LogWindow.backups(directory);
    long newest =
        Math.max(
            backups.lastKey(), state.flatMap(LogState::current).map(LogState.Span::end).orElse(0L));
    WallClock clock = state.map(LogState::clock).orElse(WallClock.EXACT);
    // Timestamps that are ahead of the clock must not shorten the period.
    long keptFrom =
        Timestamps.of(
            Math.max(0, clock.earliestTimeOf(new Timestamp(newest)) - keep.toMillis()), 0);
    Map.Entry<Long, Integer> base =
        Optional.ofNullable(backups.floorEntry(keptFrom)).orElse(backups.firstEntry());

    // A later backup can depend on an earlier one only through the backups between them.
    Manifest manifest = directory.manifest(base.getValue());
    Manifest oldest = manifest;
    for (BackupChain.Layer layer : new BackupChain(directory, manifest).layers(manifest.parts())) {
      oldest = layer.manifest().number() < oldest.number() ? layer.manifest() : oldest;
    }
    List<Integer> obsolete =
        List.copyOf(backups.headMap(oldest.timestamp(), false).descendingMap().values());
    List<BackupStorage.StoredFile> files =
        state.isEmpty() ? List.of() : log.filesBefore(neededFrom(log, state.get(), oldest));

    if (!dryRun) {
      for (int number : obsolete) {
        directory.delete(number);
      }
      directory.deleteRemains();
      for (BackupStorage.StoredFile file : files) {
        storage.delete(file.name());
      }
    }
    return new BackupPruning(
        new Timestamp(keptFrom),
        obsolete,
        files.size(),
        files.stream().mapToLong(BackupStorage.StoredFile::bytes).sum());
  }

  /** Returns the end of the oldest segment that a restore from the backup or a later one reads. */
  private static long neededFrom(LogFolder log, LogState state, Manifest backup)
      throws IOException {
    long at = backup.timestamp();
    for (LogState.Span span : state.spans()) {
      // The current span may yet grow to contain the backup.
      if (span.start() <= at && (at <= span.end() || state.current().get().equals(span))) {
        return log.segments(span, at, at).get(0).to();
      }
    }
    return at;
  }
}
