package io.arrowraft.kv.region;

import io.arrowraft.runtime.LruCache;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Optional;

/**
 * Per-store circuit breakers. After {@value #FAILURES_MAX} consecutive requests to a store get no
 * response, its breaker opens for a while. Requests still routed to that store then try another
 * replica immediately instead of each waiting for a timeout. After the pause, one request probes
 * the store; if the probe fails, the next pause is twice as long.
 *
 * <p>Even before the breaker opens, a store gets a shorter timeout after its first missed response.
 * It may be down or restarting, and a request that tries it while searching for a region's new
 * leader should not lose a full timeout. Confined to the client's event loop.
 */
final class StoreBreakers {
  static final int FAILURES_MAX = 8;
  private static final Duration PAUSE_FIRST = Duration.ofMillis(250);
  private static final Duration PAUSE_LONGEST = Duration.ofSeconds(2);

  /** Initial timeout for a store that recently failed to respond. Doubles each time it expires. */
  private static final Duration REDUCED_TIMEOUT_MIN = Duration.ofMillis(500);

  /**
   * How long the reduced timeout applies to a store that responds again but has not yet served a
   * request.
   */
  private static final Duration REDUCED_TIMEOUT_PERIOD = Duration.ofSeconds(10);

  private static final int DOUBLINGS_MAX = 10;

  /**
   * Maximum number of breakers retained; equals the largest expected number of stores in a cluster.
   */
  private static final int STORES_MAX = 4096;

  private static final class Breaker {
    private int failures;
    private int reducedTimeoutsExpired;
    private long lastFailureNanos;
    private Duration pause = PAUSE_FIRST;
    private long openUntilNanos;
    private boolean open;
    private boolean probing;
  }

  private final TimeSource time;
  private final Counter opened;
  private final Counter skipped;
  private final LruCache<String, Breaker> breakers = LruCache.ofEntries(STORES_MAX);

  StoreBreakers(TimeSource time, MeterRegistry meters) {
    this.time = time;
    this.opened =
        Counter.builder("arrowraft_client_breaker_opened_total")
            .description("Number of times that a circuit breaker opened for an unresponsive store")
            .register(meters);
    this.skipped =
        Counter.builder("arrowraft_client_breaker_spared_total")
            .description(
                "Number of requests that were not sent because the store's circuit breaker was"
                    + " open")
            .register(meters);
  }

  /**
   * Returns the error to fail a request with if the store's breaker is open. Returns empty if the
   * request may be sent, in which case the caller must report its completion to {@link #ended}.
   */
  Optional<RpcException> rejection(String address) {
    Breaker breaker = breakers.get(address);
    if (breaker == null || !breaker.open) {
      return Optional.empty();
    }
    long left = breaker.openUntilNanos - time.nanos();
    if (left <= 0 && !breaker.probing) {
      breaker.probing = true;
      return Optional.empty();
    }
    skipped.increment();
    return Optional.of(
        RpcException.unreached(
            "the store at "
                + address
                + " did not respond to the last "
                + breaker.failures
                + " requests; the next probe is in "
                + Math.max(0, left / 1_000_000)
                + " ms",
            null));
  }

  /**
   * Returns the request timeout for a store that has not been reported as the leader. The timeout
   * is reduced if the store recently failed to respond, and is {@code fullTimeout} otherwise.
   */
  Duration attemptTimeout(String address, Duration fullTimeout) {
    Breaker breaker = breakers.get(address);
    return breaker == null || isFailureExpired(breaker)
        ? fullTimeout
        : min(
            REDUCED_TIMEOUT_MIN.multipliedBy(
                1L << Math.min(breaker.reducedTimeoutsExpired, DOUBLINGS_MAX)),
            fullTimeout);
  }

  /**
   * Records the completion of a request that the breaker allowed.
   *
   * @param failure null if the store responded
   * @param hadTime whether the timeout was long enough for its expiry to indicate an unresponsive
   *     store
   */
  void ended(String address, Throwable failure, boolean hadTime) {
    if (isNoResponse(failure, hadTime)) {
      onNoResponse(address);
    } else if (isInconclusive(failure)) {
      Breaker breaker = breakers.get(address);
      if (breaker != null) {
        breaker.probing = false;
        breaker.reducedTimeoutsExpired += isTimeout(failure) ? 1 : 0;
      }
    } else {
      onResponse(address);
    }
  }

  /** Resets the breaker of a store that has served a request successfully. */
  void served(String address) {
    breakers.remove(address);
  }

  private void onResponse(String address) {
    Breaker breaker = breakers.get(address);
    if (breaker == null) {
      return;
    }
    if (isFailureExpired(breaker)) {
      breakers.remove(address);
    } else {
      breaker.failures = 0;
      breaker.pause = PAUSE_FIRST;
      breaker.open = false;
      breaker.probing = false;
    }
  }

  private boolean isFailureExpired(Breaker breaker) {
    return time.nanos() - breaker.lastFailureNanos > REDUCED_TIMEOUT_PERIOD.toNanos();
  }

  private void onNoResponse(String address) {
    Breaker breaker = breakers.computeIfAbsent(address, none -> new Breaker());
    breaker.failures++;
    breaker.lastFailureNanos = time.nanos();
    if (breaker.open && breaker.probing) {
      breaker.probing = false;
      breaker.pause = min(breaker.pause.multipliedBy(2), PAUSE_LONGEST);
      breaker.openUntilNanos = time.nanos() + breaker.pause.toNanos();
    } else if (!breaker.open && breaker.failures >= FAILURES_MAX) {
      breaker.open = true;
      breaker.openUntilNanos = time.nanos() + breaker.pause.toNanos();
      opened.increment();
    }
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private static boolean isNoResponse(Throwable failure, boolean hadTime) {
    return (failure instanceof RpcException rpc && rpc.status() == RpcStatus.UNAVAILABLE)
        || (isTimeout(failure) && hadTime);
  }

  private static boolean isTimeout(Throwable failure) {
    return failure instanceof RpcException rpc && rpc.status() == RpcStatus.DEADLINE_EXCEEDED;
  }

  /**
   * Returns whether the request was aborted on the client side and so does not indicate the store's
   * health.
   */
  private static boolean isInconclusive(Throwable failure) {
    return failure != null
        && (!(failure instanceof RpcException rpc)
            || rpc.isNotSent()
            || rpc.status() == RpcStatus.DEADLINE_EXCEEDED
            || rpc.status() == RpcStatus.CANCELLED);
  }
}
