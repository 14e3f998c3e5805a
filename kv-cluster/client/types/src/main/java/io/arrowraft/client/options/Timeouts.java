package io.arrowraft.client.options;

import java.time.Duration;

/**
 * Timeouts of a client.
 *
 * @param request timeout of a single request attempt, after which another replica is tried. It is
 *     shortened for a store that recently failed to respond, unless another store reports it as the
 *     leader. A raw write that cannot be resent keeps waiting unless its store is silent for this
 *     long
 * @param operation timeout of a whole API call, including retries
 * @param close how long closing the client waits for background commits
 * @param slow duration above which an operation is logged as slow, with a summary of its activity
 * @param stall how long a batch write waits for an overloaded cluster without making any progress;
 *     a value below {@code operation} counts as {@code operation}
 */
public record Timeouts(
    Duration request, Duration operation, Duration close, Duration slow, Duration stall) {
  /** Validates the components. */
  public Timeouts {
    Checks.positive("stall", stall);
    Checks.positive("request", request);
    Checks.positive("operation", operation);
    Checks.positive("close", close);
    Checks.positive("slow", slow);
    Checks.ordered("request", request, "operation", operation);
  }

  /** Creates timeouts with a stall timeout of 10 minutes. */
  public Timeouts(Duration request, Duration operation, Duration close, Duration slow) {
    this(request, operation, close, slow, Duration.ofMinutes(10));
  }

  /** Returns a copy with the given request timeout, which must not exceed {@link #operation}. */
  public Timeouts withRequest(Duration timeout) {
    return new Timeouts(timeout, operation, close, slow, stall);
  }

  /** Returns a copy with the given operation timeout, and a request timeout of at most as long. */
  public Timeouts withOperation(Duration timeout) {
    Checks.positive("operation", timeout);
    return new Timeouts(
        request.compareTo(timeout) > 0 ? timeout : request, timeout, close, slow, stall);
  }

  /** Returns a copy with the given close timeout. */
  public Timeouts withClose(Duration timeout) {
    return new Timeouts(request, operation, timeout, slow, stall);
  }

  /** Returns a copy that logs operations that take longer than {@code threshold}. */
  public Timeouts withSlow(Duration threshold) {
    return new Timeouts(request, operation, close, threshold, stall);
  }

  /** Returns a copy with the given stall timeout. */
  public Timeouts withStall(Duration timeout) {
    return new Timeouts(request, operation, close, slow, timeout);
  }

  /** Returns the defaults: request 5 s, operation 20 s, close 10 s, slow 1 s, stall 10 min. */
  public static Timeouts defaults() {
    return new Timeouts(
        Duration.ofSeconds(5),
        Duration.ofSeconds(20),
        Duration.ofSeconds(10),
        Duration.ofSeconds(1));
  }
}
