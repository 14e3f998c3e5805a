package io.arrowraft.backup.directory;

import io.arrowraft.backup.job.BackupException;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.txn.ServiceSafePoint;
import java.time.Duration;

/**
 * Names the service safe points of backups. They outlive the process, so each name is derived from
 * the backup's timestamp, which lets the next run renew or release it.
 */
public final class BackupSafePoints {
  /** How long an interrupted backup is guaranteed to be resumable. */
  public static final Duration WHILE_RUNNING = Duration.ofHours(1);

  private BackupSafePoints() {}

  /**
   * Returns the service safe point of a backup in progress.
   *
   * @param base the timestamp of the base backup, or 0 if there is none
   */
  public static ServiceSafePoint running(AsyncClient client, long timestamp, long base) {
    return client.serviceSafePoint(
        "backup-" + timestamp + "-running", new Timestamp(base == 0 ? timestamp : base));
  }

  public static ServiceSafePoint running(AsyncClient client, Manifest backup) {
    return running(client, backup.timestamp(), backup.base());
  }

  /** Returns the service safe point that a completed backup keeps for the next incremental one. */
  public static ServiceSafePoint completed(AsyncClient client, Manifest backup) {
    return client.serviceSafePoint("backup-" + backup.timestamp(), backup.at());
  }

  /**
   * Registers or renews a service safe point, and throws if garbage collection has already passed
   * its timestamp.
   */
  public static void require(AsyncClient client, ServiceSafePoint safePoint, Duration timeToLive) {
    if (!client.await(safePoint.register(timeToLive))) {
      throw new BackupException(
          "Garbage collection has passed "
              + Timestamps.describe(safePoint.timestamp().value())
              + ", which the backup needs. Run the backup again.");
    }
  }
}
