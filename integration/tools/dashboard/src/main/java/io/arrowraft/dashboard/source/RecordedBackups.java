package io.arrowraft.dashboard.source;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.BackupStatus;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What backups, log backups and restores have recorded in the catalog.
 *
 * @param readMillis the wall-clock time at which the records were requested
 */
public record RecordedBackups(
    Optional<BackupStatus.Completed> last, List<BackupStatus.Job> jobs, long readMillis) {
  public static final RecordedBackups NONE = new RecordedBackups(Optional.empty(), List.of(), 0);

  /** A job that was stopped on purpose must not be reported as a problem forever. */
  private static final Duration SILENCE_MAX = Duration.ofDays(1);

  static CompletableFuture<RecordedBackups> read(AsyncClient client, TimeSource time) {
    long now = time.wallMillis();
    BackupStatus status = client.backupStatus();
    return status
        .lastBackup()
        .thenCombine(
            status.jobs(),
            (last, jobs) ->
                new RecordedBackups(
                    last,
                    jobs.stream()
                        .filter(job -> now - job.updatedMillis() < SILENCE_MAX.toMillis())
                        .toList(),
                    now));
  }

  /** Returns whether a job was running when it was read, which may have been long ago. */
  public boolean isRunning(BackupStatus.Job job) {
    return job.isRunning(readMillis);
  }

  public static boolean isLog(BackupStatus.Job job) {
    return job.kind().equals("log");
  }

  /** Returns the age that a log backup's checkpoint had when it was read, if it has one yet. */
  public Optional<Long> lagMillis(BackupStatus.Job log) {
    return log.done() == 0 ? Optional.empty() : Optional.of(Math.max(0, readMillis - log.done()));
  }
}
