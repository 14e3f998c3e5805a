package io.arrowraft.sql.replicate.source;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs an action under {@code FLUSH TABLES WITH READ LOCK}, which blocks all writers of the source.
 *
 * <ol>
 *   <li>Each attempt has its own connection, and closes it. MySQL keeps the lock even if the
 *       statement fails with a timeout.
 *   <li>The source closes that connection when it is idle, so the lock also expires if the action,
 *       this process or the network hangs.
 *   <li>No attempt starts while long statements run. Their tables would stay blocked until they
 *       complete, even after the attempt has timed out.
 *   <li>An attempt that has blocked writers in vain is followed by a much longer pause.
 * </ol>
 */
final class GlobalReadLock {
  private static final int WAIT_SECONDS_MAX = 2;
  private static final int IDLE_SECONDS_MAX = 3;

  /** Longer than a new statement needs to be recognized as a long one. */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(WAIT_SECONDS_MAX + 1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration HARMLESS_ATTEMPT = Duration.ofMillis(500);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(20);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final SourceAddress address;
  private final Consumer<String> notes;
  private final long startNanos = System.nanoTime();

  GlobalReadLock(SourceAddress address, Consumer<String> notes) {
    this.address = address;
    this.notes = notes;
  }

  /**
   * Returns the result of an action throughout which the lock was held.
   *
   * @param action receives the lock's connection, and may be repeated
   */
  <T> T run(Function<SourceServer, T> action) throws InterruptedException {
    for (Duration pause = FIRST_PAUSE; ; pause = pause.multipliedBy(2)) {
      SourceException failure;
      try (SourceServer connection = new SourceServer(address)) {
        awaitNoLongStatements(connection);
        long attemptNanos = System.nanoTime();
        try {
          return attempt(connection, action);
        } catch (SourceException failed) {
          if (!hasElapsed(HARMLESS_ATTEMPT, attemptNanos)) {
            throw failed;
          }
          failure = failed;
        }
      }
      notes.accept(
          "The snapshot could not get or keep its lock, and will retry in %d s: %s"
              .formatted(pause.toSeconds(), failure.getMessage()));
      Thread.sleep(pause.toMillis());
    }
  }

  private static <T> T attempt(SourceServer connection, Function<SourceServer, T> action) {
    connection.query(
        "SET lock_wait_timeout = %d, wait_timeout = %d"
            .formatted(WAIT_SECONDS_MAX, IDLE_SECONDS_MAX));
    connection.query("FLUSH TABLES WITH READ LOCK");
    T result = action.apply(connection);
    // This fails if the lock has expired.
    connection.query("UNLOCK TABLES");
    return result;
  }

  /** Waits until no statement is running, or only short ones have run for the quiet period. */
  private void awaitNoLongStatements(SourceServer connection) throws InterruptedException {
    long quietSinceNanos = System.nanoTime();
    boolean reported = false;
    while (!hasElapsed(TIMEOUT, startNanos)) {
      String longestSeconds =
          connection.value(
              "SELECT max(time) FROM information_schema.processlist WHERE command IN ('Query', 'Execute', 'Connect')"
                  + " AND info IS NOT NULL AND user <> 'system user' AND id <> connection_id()");
      if (longestSeconds.isEmpty()) {
        return;
      } else if (Long.parseLong(longestSeconds) >= WAIT_SECONDS_MAX) {
        quietSinceNanos = System.nanoTime();
        if (!reported) {
          reported = true;
          notes.accept(
              "The snapshot waits for long statements in the source. SHOW PROCESSLIST lists them.");
        }
      } else if (hasElapsed(QUIET_PERIOD, quietSinceNanos)) {
        return;
      }
      Thread.sleep(POLL_INTERVAL.toMillis());
    }
    throw new SourceException(
        "Long statements, table locks or slow responses of the source prevent a snapshot. Stop the statements, or use a replica as the source.",
        null);
  }

  private static boolean hasElapsed(Duration duration, long sinceNanos) {
    return System.nanoTime() - sinceNanos >= duration.toNanos();
  }
}
