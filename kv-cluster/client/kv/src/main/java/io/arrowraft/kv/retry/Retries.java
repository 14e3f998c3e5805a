package io.arrowraft.kv.retry;

import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Creates the {@link Backoff} for each operation. */
public final class Retries {
  private final EventLoop loop;
  private final TimeSource time;
  private final RandomGenerator random;
  private final Map<BackoffKind, Counter> waits = new EnumMap<>(BackoffKind.class);

  private final Duration stallTimeout;
  private final WriteWindow window;

  /**
   * End time of the latest overload seen by an operation with an extensible deadline; null if there
   * was none.
   */
  private Long overloadedNanos;

  /**
   * The latest deadline that was extended beyond an operation's timeout; null if there was none.
   */
  private volatile Deadline extended;

  public Retries(Environment environment, EventLoop loop, ClientOptions options) {
    this.stallTimeout = options.timeouts().stall();
    this.window = new WriteWindow(environment.time(), options.limits().requestsInFlightMax());
    this.loop = loop;
    this.time = environment.time();
    this.random = environment.random().generator("client-backoff");
    for (BackoffKind kind : BackoffKind.values()) {
      waits.put(
          kind,
          Counter.builder("arrowraft_client_backoffs_total")
              .description("Number of backoffs before a retry, by cause")
              .tag("kind", kind.name().toLowerCase(Locale.ROOT))
              .register(environment.meters()));
    }
  }

  /** Returns a backoff whose deadline is {@code timeout} from now. */
  public Backoff within(Duration timeout) {
    return within(timeout, OverloadPolicy.NONE);
  }

  /** Same as {@link #within(Duration)}, with a deadline that progress and overload may extend. */
  public Backoff within(Duration timeout, OverloadPolicy overloadPolicy) {
    return new Backoff(this, new TimeBudget(this, timeout, overloadPolicy, stallTimeout));
  }

  /**
   * Returns whether an operation may still be running on an extended deadline. May be called from
   * any thread.
   */
  public boolean hasExtendedDeadline() {
    Deadline latest = extended;
    return latest != null && !latest.isExpired(time);
  }

  boolean wasOverloadedWithin(Duration period) {
    return overloadedNanos != null && time.nanos() - overloadedNanos <= period.toNanos();
  }

  /** Records an overload, which is assumed to last as long as the backoff that it causes. */
  void onOverload(Duration pause) {
    long end = time.nanos() + pause.toNanos();
    if (overloadedNanos == null || end - overloadedNanos > 0) {
      overloadedNanos = end;
    }
  }

  void onExtended(Deadline deadline) {
    if (extended == null || deadline.atNanos() - extended.atNanos() > 0) {
      extended = deadline;
    }
  }

  WriteWindow window() {
    return window;
  }

  EventLoop loop() {
    return loop;
  }

  TimeSource time() {
    return time;
  }

  /**
   * Returns a random delay between half of {@code ceiling} and {@code ceiling}, to desynchronize
   * retries.
   */
  Duration jittered(Duration ceiling) {
    long half = ceiling.toNanos() / 2;
    return Duration.ofNanos(half + random.nextLong(half + 1));
  }

  void count(BackoffKind kind) {
    waits.get(kind).increment();
  }
}
