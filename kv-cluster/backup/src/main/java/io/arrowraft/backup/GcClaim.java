package io.arrowraft.backup;

import io.arrowraft.client.ArrowraftClient;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import java.time.Duration;

/**
 * A service safe point that protects the versions needed by reads at a timestamp. Unlike the
 * client's {@code GcBarrier}, it is meant to outlive the process, and the next run finds it by
 * name.
 *
 * @param service the service name, as shown by {@code ctl gc}
 */
record GcClaim(ArrowraftClient client, String service, Timestamp at) {
  /** How long an interrupted backup is guaranteed to be resumable. */
  static final Duration WHILE_RUNNING = Duration.ofHours(1);

  /**
   * Returns the service safe point of a backup in progress.
   *
   * @param base the timestamp of the base backup, or 0 if there is none
   */
  static GcClaim running(ArrowraftClient client, long timestamp, long base) {
    return new GcClaim(
        client, "backup-" + timestamp + "-running", new Timestamp(base == 0 ? timestamp : base));
  }

  static GcClaim running(ArrowraftClient client, Manifest backup) {
    return running(client, backup.timestamp(), backup.base());
  }

  /**
   * Returns the service safe point that a completed backup keeps for the next incremental backup.
   */
  static GcClaim after(ArrowraftClient client, Manifest backup) {
    return new GcClaim(client, "backup-" + backup.timestamp(), backup.at());
  }

  /**
   * Registers or renews the service safe point. Returns false if garbage collection has already
   * passed its timestamp.
   */
  boolean hold(Duration time) {
    return !client
        .await(client.placement().holdSafePoint(service, time, at))
        .safePoint()
        .isAfter(at);
  }

  /** Like {@link #hold}, but throws if garbage collection has already passed the timestamp. */
  void require(Duration time) {
    if (!hold(time)) {
      throw new BackupException(
          "garbage collection has passed "
              + Timestamps.describe(at.value())
              + ", which the backup needs; run it again");
    }
  }

  void release() {
    client.await(client.placement().holdSafePoint(service, Duration.ZERO, at));
  }
}
