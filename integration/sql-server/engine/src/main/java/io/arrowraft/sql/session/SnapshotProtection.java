package io.arrowraft.sql.session;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.ServiceSafePoint;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds one service safe point at the oldest snapshot that the server's sessions use. Short
 * transactions cause no request. Confined to the watchdog's thread.
 */
final class SnapshotProtection {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotProtection.class);

  /** Half of the shortest {@code gc-life-time}. */
  private static final Duration UNPROTECTED_AGE = Duration.ofMillis(500);

  private static final Duration RENEWAL = Duration.ofSeconds(10);
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(2);

  private final AsyncClient client;
  private final String service = "sql-server-" + UUID.randomUUID();

  private Optional<Timestamp> oldest = Optional.empty();
  private long oldestSinceNanos;
  private ServiceSafePoint held;
  private long renewedAtNanos;
  private CompletableFuture<?> request = CompletableFuture.completedFuture(null);

  SnapshotProtection(AsyncClient client) {
    this.client = client;
  }

  /** Adjusts the safe point to the oldest timestamp in use. Called periodically. */
  void protect(Optional<Timestamp> inUse) {
    long now = System.nanoTime();
    if (!inUse.equals(oldest)) {
      oldest = inUse;
      oldestSinceNanos = now;
    }
    if (!request.isDone()) {
      return;
    }
    if (oldest.isEmpty()) {
      if (held != null) {
        send(held.release());
        held = null;
      }
    } else if (held == null
        ? now - oldestSinceNanos > UNPROTECTED_AGE.toNanos()
        : request.isCompletedExceptionally() || now - renewedAtNanos > RENEWAL.toNanos()) {
      held = client.serviceSafePoint(service, oldest.get());
      renewedAtNanos = now;
      // If garbage collection has already passed the timestamp, the stores reject its reads.
      send(held.register(TIME_TO_LIVE));
    }
  }

  private void send(CompletableFuture<?> update) {
    request = update;
    update.whenComplete(
        (done, failure) -> {
          if (failure != null) {
            LOG.debug("Failed to update a service safe point: service={}", service, failure);
          }
        });
  }
}
