package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A named entry in the placement driver that protects the versions visible at a timestamp from
 * garbage collection. It expires unless it is renewed within its time to live (TTL).
 *
 * <p>Creating this object sends no request. There are two ways to use it:
 *
 * <ul>
 *   <li>{@link #keepAlive} registers it and renews it until {@link #close}. This suits work that
 *       ends with the process, such as a long query.
 *   <li>{@link #register} and {@link #release} send one request each. The entry then outlives the
 *       process, and a later run finds it by name. Backups and streaming queries work this way.
 * </ul>
 */
public final class ServiceSafePoint implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceSafePoint.class);
  private static final int RENEWALS_PER_TTL = 3;
  private static final Duration DEFAULT_MAX_LIFETIME = Duration.ofDays(1);

  private final PdClient pd;
  private final EventLoop loop;
  private final String service;
  private final Timestamp timestamp;
  private volatile boolean lost;

  // Accessed only on the event loop.
  private Timer renewal = () -> {};
  private Timer expiry = () -> {};
  private boolean closed;

  /**
   * Applications use {@code KvClient.serviceSafePoint} instead.
   *
   * @param loop the event loop that runs the renewals
   * @param service the entry's name; registering the same name again replaces the entry
   */
  public ServiceSafePoint(PdClient pd, EventLoop loop, String service, Timestamp timestamp) {
    this.pd = pd;
    this.loop = loop;
    this.service = service;
    this.timestamp = timestamp;
  }

  /** Returns the protected read timestamp. */
  public Timestamp timestamp() {
    return timestamp;
  }

  /**
   * Registers or renews the entry once.
   *
   * @param timeToLive zero only checks the timestamp, and removes the entry if it exists
   * @return false if garbage collection has already started to pass the timestamp
   */
  public CompletableFuture<Boolean> register(Duration timeToLive) {
    return pd.updateServiceSafePoint(service, timeToLive, timestamp)
        .thenApply(lowest -> !lowest.safePoint().isAfter(timestamp));
  }

  /** Removes the entry. Use {@link #close} instead after {@link #keepAlive}. */
  public CompletableFuture<Void> release() {
    return register(Duration.ZERO).thenAccept(protectedUntilNow -> {});
  }

  /** Same as {@link #keepAlive(Duration, Duration)} with a maximum lifetime of one day. */
  public CompletableFuture<ServiceSafePoint> keepAlive(Duration timeToLive) {
    return keepAlive(timeToLive, DEFAULT_MAX_LIFETIME);
  }

  /**
   * Registers the entry and renews it in the background until {@link #close}. Call this only once.
   *
   * @param timeToLive how long the entry remains after this process dies; at least 3 seconds
   * @param maxLifetime time after which the entry is released even if it has not been closed
   * @return this object; fails with {@link ErrorCode#TIMESTAMP_TOO_OLD} if garbage collection has
   *     already started to pass the timestamp
   */
  public CompletableFuture<ServiceSafePoint> keepAlive(Duration timeToLive, Duration maxLifetime) {
    if (timeToLive.compareTo(Duration.ofSeconds(RENEWALS_PER_TTL)) < 0) {
      throw new IllegalArgumentException(
          "The TTL of a service safe point must be at least %s seconds, but is %s."
              .formatted(RENEWALS_PER_TTL, Durations.format(timeToLive)));
    }
    return pd.updateServiceSafePoint(service, timeToLive, timestamp)
        .thenApply(
            lowest -> {
              if (lowest.safePoint().isAfter(timestamp)) {
                throw new TransactionAbortedException(
                    ErrorCode.TIMESTAMP_TOO_OLD,
                    "Cannot register service safe point "
                        + service
                        + " at "
                        + Timestamps.describe(timestamp.value())
                        + ": the lowest safe point, of "
                        + lowest.service()
                        + ", is already at "
                        + Timestamps.describe(lowest.safePoint().value()));
              }
              loop.execute(() -> startRenewals(timeToLive, maxLifetime));
              return this;
            });
  }

  /**
   * Returns whether garbage collection may have passed the timestamp, because a background renewal
   * came too late or the maximum lifetime has elapsed.
   */
  public boolean isLost() {
    return lost;
  }

  /** Stops the renewals and removes the entry in the background. If that fails, it expires. */
  @Override
  public void close() {
    loop.execute(
        () -> {
          if (closed) {
            return;
          }
          closed = true;
          renewal.cancel();
          expiry.cancel();
          release()
              .whenComplete(
                  (released, failure) -> {
                    if (failure != null) {
                      LOG.debug(
                          "Failed to remove a service safe point: service={}", service, failure);
                    }
                  });
        });
  }

  private void startRenewals(Duration timeToLive, Duration maxLifetime) {
    if (!closed) {
      expiry = loop.schedule(maxLifetime, () -> expire(maxLifetime));
      scheduleRenewal(timeToLive);
    }
  }

  private void expire(Duration maxLifetime) {
    if (!closed) {
      LOG.warn(
          "Releasing a service safe point at its maximum lifetime: service={}, lifetime={}",
          service,
          Durations.format(maxLifetime));
      lost = true;
      close();
    }
  }

  private void scheduleRenewal(Duration timeToLive) {
    if (!closed) {
      renewal = loop.schedule(timeToLive.dividedBy(RENEWALS_PER_TTL), () -> renew(timeToLive));
    }
  }

  private void renew(Duration timeToLive) {
    if (closed) {
      return;
    }
    register(timeToLive)
        .whenComplete(
            (stillProtected, failure) -> {
              if (failure != null) {
                LOG.warn("Failed to renew a service safe point: service={}", service, failure);
              } else if (!stillProtected) {
                lost = true;
              }
              loop.execute(() -> scheduleRenewal(timeToLive));
            });
  }
}
