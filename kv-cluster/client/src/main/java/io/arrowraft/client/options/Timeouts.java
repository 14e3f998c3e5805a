package io.arrowraft.client.options;

import java.time.Duration;

/**
 * Time limits of a client.
 *
 * @param request one attempt of one request; then another replica is tried. Less for a store that
 *     was silent lately, unless another one names it as the leader
 * @param operation a whole call of the user with all its retries
 * @param close how long closing waits for commits that go on in the background
 * @param slow from how long on an operation is written to the log, with what it did in that time
 * @param stall how long a batch write waits for an overloaded cluster without making any progress;
 *     a value below {@code operation} counts as {@code operation}
 */
public record Timeouts(
    Duration request, Duration operation, Duration close, Duration slow, Duration stall) {
  public Timeouts {
    Checks.positive("stall", stall);
    Checks.positive("request", request);
    Checks.positive("operation", operation);
    Checks.positive("close", close);
    Checks.positive("slow", slow);
    Checks.ordered("request", request, "operation", operation);
  }

  /** With a stall timeout of 10 minutes. */
  public Timeouts(Duration request, Duration operation, Duration close, Duration slow) {
    this(request, operation, close, slow, Duration.ofMinutes(10));
  }

  public Timeouts withStall(Duration timeout) {
    return new Timeouts(request, operation, close, slow, timeout);
  }

  /** 5 s, 20 s, 10 s, 1 s, 10 min. */
  public static Timeouts defaults() {
    return new Timeouts(
        Duration.ofSeconds(5),
        Duration.ofSeconds(20),
        Duration.ofSeconds(10),
        Duration.ofSeconds(1));
  }
}
