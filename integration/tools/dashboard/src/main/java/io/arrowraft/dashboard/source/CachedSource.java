package io.arrowraft.dashboard.source;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Caches the result of a query. At most one query runs at a time. A caller waits for it only
 * briefly and then receives the last result, while the query continues in the background.
 */
public final class CachedSource<T> {
  /** The time for which a page waits for a query, counted from the start of the query. */
  static final Duration WAIT = Duration.ofMillis(700);

  private final EventLoop loop;
  private final TimeSource time;
  private final Duration maxAge;
  private final Supplier<CompletableFuture<T>> query;

  private T value;
  private long valueNanos;
  private String problem;

  /** Completes when the running query has ended or exceeded the wait; null if none is running. */
  private CompletableFuture<Void> waiting;

  /**
   * Creates a cache.
   *
   * @param query must have a deadline of its own
   */
  CachedSource(
      EventLoop loop, TimeSource time, Duration maxAge, Supplier<CompletableFuture<T>> query) {
    this.loop = loop;
    this.time = time;
    this.maxAge = maxAge;
    this.query = query;
  }

  /** Returns the current value, or else the last one. Never fails. */
  public CompletableFuture<Observed<T>> get() {
    if (waiting == null && (value == null || problem != null || ageNanos() >= maxAge.toNanos())) {
      refresh();
    }
    return waiting == null
        ? CompletableFuture.completedFuture(last(problem))
        : waiting.thenApply(ended -> last(problem));
  }

  /** Returns the last value without a query; it is stale unless {@code reason} is null. */
  Observed<T> last(String reason) {
    Long age = value == null ? null : ageNanos() / 1_000_000;
    return new Observed<>(value, reason == null ? null : new Observed.Staleness(reason, age));
  }

  private long ageNanos() {
    return time.nanos() - valueNanos;
  }

  private void refresh() {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    waiting = ended;
    Timer deadline =
        loop.schedule(
            WAIT,
            () -> {
              problem = "no response within " + WAIT.toMillis() + " ms";
              ended.complete(null);
            });
    CompletableFuture.completedFuture(query)
        .thenCompose(Supplier::get)
        .whenCompleteAsync(
            (result, failure) -> {
              deadline.cancel();
              problem = failure == null ? null : describe(Async.cause(failure));
              if (failure == null) {
                value = result;
                valueNanos = time.nanos();
              }
              waiting = null;
              ended.complete(null);
            },
            loop);
  }

  /** Names only the kind of failure, because messages may contain keys. */
  private static String describe(Throwable failure) {
    if (failure instanceof RpcException rpc) {
      return rpc.status() == RpcStatus.UNIMPLEMENTED
          ? "the store runs an older release"
          : "the request failed with " + rpc.status();
    }
    return "the request failed with "
        + (failure instanceof ArrowraftException known
            ? known.code()
            : failure.getClass().getSimpleName());
  }
}
