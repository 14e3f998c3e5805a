package io.arrowraft.backup.directory;

import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.TransferRate;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.BackupStatus;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the progress of a backup or restore in {@link BackupStatus}, and forwards it to another
 * listener. A cluster that rejects writes must still be backed up, so no update is required to
 * succeed. Thread-safe.
 */
public final class BackupJob implements BackupListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupJob.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration CLAIM_POLL_INTERVAL = Duration.ofMillis(200);

  private final AsyncClient client;
  private final String kind;
  private final String location;
  private final BackupListener listener;
  private final long startedMillis;

  // Guarded by this.
  private String phase = "starting";
  private long done;
  private long expected;
  private boolean closed;
  private Timer next = () -> {};
  private CompletableFuture<Void> update = CompletableFuture.completedFuture(null);

  private BackupJob(
      AsyncClient client, String kind, BackupDirectory directory, BackupListener listener) {
    this.client = client;
    this.kind = kind;
    this.location = directory.storage().address().absoluteLocation();
    this.listener = listener;
    this.startedMillis = client.await(client.timestamp()).physicalMillis();
  }

  public static BackupJob restore(
      AsyncClient client, BackupDirectory directory, BackupListener listener) {
    BackupJob job = new BackupJob(client, "restore", directory, listener);
    job.schedule();
    return job;
  }

  /**
   * Starts the job of a backup. Waits for the record of a killed backup to expire. This only avoids
   * duplicate work: {@link BackupDirectory#finish} is safe with concurrent runs.
   *
   * @throws BackupException if another backup to the location is running
   */
  public static BackupJob backup(
      AsyncClient client, BackupDirectory directory, BackupListener listener) {
    BackupJob job = new BackupJob(client, "backup", directory, listener);
    try {
      Optional<BackupStatus.Job> first = job.claim();
      for (Optional<BackupStatus.Job> rival = first; rival.isPresent(); rival = job.claim()) {
        if (!rival.equals(first)) {
          throw new BackupException(
              "Another backup is writing to "
                  + directory.describe()
                  + ". Wait until it has finished.");
        }
        TransferRate.pause(client, CLAIM_POLL_INTERVAL);
      }
    } catch (ArrowraftException rejected) {
      listener.note("Cannot record the backup's progress in the cluster: " + rejected.getMessage());
    }
    job.schedule();
    return job;
  }

  private Optional<BackupStatus.Job> claim() {
    return client.await(client.backupStatus().claimJob(this::at));
  }

  private synchronized BackupStatus.Job at(long nowMillis) {
    return new BackupStatus.Job(kind, location, startedMillis, nowMillis, phase, done, expected);
  }

  private synchronized void schedule() {
    if (!closed) {
      next = client.transactions().later(INTERVAL, this::publish);
    }
  }

  private synchronized void publish() {
    if (!closed) {
      update =
          client
              .backupStatus()
              .recordJob(this::at)
              .handle(
                  (recorded, failure) -> {
                    if (failure != null) {
                      LOG.debug("Failed to publish the progress of a job", failure);
                    }
                    schedule();
                    return null;
                  });
    }
  }

  /** Records a completed backup, from which the age of the last backup is measured. */
  public void completed(BackupSummary backup, boolean wholeCluster) {
    try {
      client.await(
          client
              .backupStatus()
              .recordBackup(
                  new BackupStatus.Completed(
                      location,
                      backup.number(),
                      backup.timestamp(),
                      backup.fileBytes(),
                      wholeCluster)));
    } catch (ArrowraftException rejected) {
      listener.note(
          "The backup is complete, but monitoring will not show it: " + rejected.getMessage());
    }
  }

  @Override
  public void begin(String name, long steps) {
    synchronized (this) {
      phase = name;
      expected = steps;
      done = 0;
    }
    listener.begin(name, steps);
  }

  @Override
  public void reached(long steps) {
    synchronized (this) {
      done = steps;
    }
    listener.reached(steps);
  }

  @Override
  public void note(String text) {
    listener.note(text);
  }

  @Override
  public void close() {
    CompletableFuture<Void> last;
    synchronized (this) {
      closed = true;
      next.cancel();
      last = update;
    }
    try {
      client.await(last.thenCompose(idle -> client.backupStatus().removeJob(kind, location)));
    } catch (ArrowraftException rejected) {
      LOG.debug("Failed to remove the record of a job, which will expire", rejected);
    }
  }
}
