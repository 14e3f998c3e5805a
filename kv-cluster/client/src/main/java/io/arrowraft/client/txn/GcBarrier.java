package io.arrowraft.client.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A service safe point that protects the versions visible at a timestamp from garbage collection,
 * for reads that outlast the GC lifetime. It is effective while it is open and the placement driver
 * is reachable. If its process dies, it expires automatically.
 */
public final class GcBarrier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GcBarrier.class);
  private static final int RENEWALS_PER_LIFE = 3;

  private final PdClient pd;
  private final EventLoop loop;
  private final String service;
  private final Timestamp at;
  private final Duration timeToLive;
  private volatile boolean lost;

  // Accessed only on the event loop.
  private Timer next = () -> {};
  private Timer last = () -> {};
  private boolean closed;

  private GcBarrier(
      PdClient pd, EventLoop loop, String service, Timestamp at, Duration timeToLive) {
    this.pd = pd;
    this.loop = loop;
    this.service = service;
    this.at = at;
    this.timeToLive = timeToLive;
  }

  /**
   * Registers a service safe point and starts renewing it.
   *
   * @param loop the event loop that runs the renewals
   * @param service name of the service safe point; a later one with the same name replaces it
   * @param timeToLive how long the service safe point lasts without renewal; at least 3 seconds
   * @param atMost time after which the barrier is released even if it has not been closed
   * @return the barrier; fails with {@link ErrorCode#TIMESTAMP_TOO_OLD} if garbage collection has
   *     already started to pass the timestamp
   */
  public static CompletableFuture<GcBarrier> take(
      PdClient pd,
      EventLoop loop,
      String service,
      Timestamp at,
      Duration timeToLive,
      Duration atMost) {
    if (timeToLive.compareTo(Duration.ofSeconds(RENEWALS_PER_LIFE)) < 0) {
      throw new IllegalArgumentException(
          "a claim must live for " + RENEWALS_PER_LIFE + " s at least, not " + timeToLive);
    }
    GcBarrier hold = new GcBarrier(pd, loop, service, at, timeToLive);
    return pd.holdSafePoint(service, timeToLive, at)
        .thenApply(
            lowest -> {
              if (lowest.safePoint().compareTo(at) > 0) {
                throw new TransactionAbortedException(
                    ErrorCode.TIMESTAMP_TOO_OLD,
                    "versions at "
                        + Timestamps.describe(at.value())
                        + " cannot be held for "
                        + service
                        + ": "
                        + lowest.service()
                        + " has claimed up to "
                        + Timestamps.describe(lowest.safePoint().value()));
              }
              loop.execute(() -> hold.begin(atMost));
              return hold;
            });
  }

  /** Returns the protected read timestamp. */
  public Timestamp timestamp() {
    return at;
  }

  /**
   * Returns whether garbage collection may have passed the timestamp because the service safe point
   * was not renewed.
   */
  public boolean isLost() {
    return lost;
  }

  private void begin(Duration atMost) {
    if (!closed) {
      last = loop.schedule(atMost, () -> expire(atMost));
      schedule();
    }
  }

  private void expire(Duration atMost) {
    if (!closed) {
      LOG.warn(
          "a claim on old versions was held for too long: service={}, for={}", service, atMost);
      lost = true;
      close();
    }
  }

  private void schedule() {
    if (!closed) {
      next = loop.schedule(timeToLive.dividedBy(RENEWALS_PER_LIFE), this::renew);
    }
  }

  private void renew() {
    if (closed) {
      return;
    }
    pd.holdSafePoint(service, timeToLive, at)
        .whenComplete(
            (lowest, failure) -> {
              if (failure != null) {
                LOG.warn("a claim on old versions was not renewed: service={}", service, failure);
              } else {
                lost |= lowest.safePoint().compareTo(at) > 0;
              }
              loop.execute(this::schedule);
            });
  }

  /** Releases the service safe point. */
  @Override
  public void close() {
    loop.execute(
        () -> {
          if (closed) {
            return;
          }
          closed = true;
          next.cancel();
          last.cancel();
          pd.holdSafePoint(service, Duration.ZERO, at)
              .whenComplete(
                  (lowest, failure) -> {
                    if (failure != null) {
                      LOG.debug("a claim is left to expire: service={}", service, failure);
                    }
                  });
        });
  }
}
