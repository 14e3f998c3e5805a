package io.arrowraft.cli.store;

import io.arrowraft.backup.LogBackup;
import io.arrowraft.catalog.BackupStatus;
import io.arrowraft.catalog.LazyClient;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.main.StoreExtension;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports the cluster's record of its backups from every store. A scrape returns the values that
 * were last read and starts the next read, so it never waits for the cluster. If reads fail, the
 * backups appear older than they are, never newer. Thread-safe.
 */
public final class BackupGauges {
  private static final Logger LOG = LoggerFactory.getLogger(BackupGauges.class);
  private static final Duration READ_INTERVAL = Duration.ofSeconds(10);

  /** A log backup that was stopped on purpose must not be reported as lagging forever. */
  private static final Duration SILENCE_MAX = Duration.ofDays(1);

  private record Seconds(double backup, double logCheckpoint) {}

  private final LazyClient client;
  private final TimeSource time;
  private volatile Seconds known = new Seconds(Double.NaN, Double.NaN);

  // Guarded by this.
  private CompletableFuture<?> reading = CompletableFuture.completedFuture(null);
  private Deadline nextRead;

  private BackupGauges(LazyClient client, TimeSource time) {
    this.client = client;
    this.time = time;
    this.nextRead = Deadline.after(Duration.ZERO, time);
  }

  /** Registers the gauges in a store process. */
  public static void install(StoreExtension.Host host, LazyClient client) {
    BackupGauges gauges = new BackupGauges(client, host.environment().time());
    Gauge.builder("arrowraft_backup_last_timestamp_seconds", () -> gauges.current().backup())
        .description("Unix timestamp of the snapshot in the cluster's latest backup; 0 if none")
        .register(host.environment().meters());
    Gauge.builder(
            "arrowraft_backup_log_checkpoint_timestamp_seconds",
            () -> gauges.current().logCheckpoint())
        .description("Unix timestamp up to which all log backups are complete; 0 if there is none")
        .register(host.environment().meters());
  }

  private synchronized Seconds current() {
    if (reading.isDone() && nextRead.isExpired(time)) {
      nextRead = Deadline.after(READ_INTERVAL, time);
      reading =
          client
              .get()
              .thenApply(connected -> connected.backupStatus())
              .thenCompose(status -> status.lastBackup().thenCombine(status.jobs(), this::seconds))
              .whenComplete(
                  (read, failure) -> {
                    if (failure == null) {
                      known = read;
                    } else {
                      LOG.info("Failed to read the backup status: error={}", failure.toString());
                    }
                  });
    }
    return known;
  }

  private Seconds seconds(Optional<BackupStatus.Completed> last, List<BackupStatus.Job> jobs) {
    long checkpoint =
        jobs.stream()
            .filter(job -> job.kind().equals(LogBackup.JOB))
            .filter(job -> time.wallMillis() - job.updatedMillis() < SILENCE_MAX.toMillis())
            // A log backup reports its checkpoint as its progress, and 0 before the first one.
            .mapToLong(job -> job.done() == 0 ? job.startedMillis() : job.done())
            .min()
            .orElse(0);
    return new Seconds(
        last.map(backup -> backup.timestamp().physicalMillis()).orElse(0L) / 1000.0,
        checkpoint / 1000.0);
  }
}
