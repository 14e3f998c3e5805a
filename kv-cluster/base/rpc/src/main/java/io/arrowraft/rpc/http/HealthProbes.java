package io.arrowraft.rpc.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Serves {@code /live} and {@code /ready} for any process. A probe sends no request to another
 * node, and at most one check runs at a time, however many probes arrive. Thread-safe.
 */
public final class HealthProbes {
  /** A process whose check takes longer than this is not ready. */
  private static final Duration SLOW = Duration.ofSeconds(1);

  /** A process whose check takes longer than this is hung, and needs a restart. */
  private static final Duration HUNG = Duration.ofMinutes(1);

  private final Supplier<CompletableFuture<Optional<String>>> check;
  private final TimeSource time;
  private CompletableFuture<Optional<String>> latest =
      CompletableFuture.completedFuture(Optional.empty());
  private long startedNanos;

  /**
   * Creates the probes.
   *
   * @param check returns why the process is not ready, or empty if it is. It must not block
   */
  public HealthProbes(Supplier<CompletableFuture<Optional<String>>> check, TimeSource time) {
    this.check = check;
    this.time = time;
  }

  /** Creates probes whose check completes immediately. */
  public static HealthProbes of(Supplier<Optional<String>> check, TimeSource time) {
    return new HealthProbes(() -> CompletableFuture.completedFuture(check.get()), time);
  }

  /** Adds both routes. */
  public HttpRoutes.Builder addTo(HttpRoutes.Builder routes) {
    return routes
        .get("/live", (request, parts) -> live())
        .get("/ready", (request, parts) -> ready());
  }

  private synchronized CompletableFuture<HttpResult> live() {
    return CompletableFuture.completedFuture(result("live", startCheck(HUNG)));
  }

  /** Returns the response of {@code /ready}. */
  public synchronized CompletableFuture<HttpResult> ready() {
    return startCheck(SLOW)
        .map(overdue -> CompletableFuture.completedFuture(Optional.of(overdue)))
        .orElse(latest)
        .thenApply(reason -> result("ready", reason));
  }

  /** Starts a check unless one is running, and returns a reason if that one is overdue. */
  private Optional<String> startCheck(Duration limit) {
    if (latest.isDone()) {
      startedNanos = time.nanos();
      latest = check.get();
    }
    Duration taken = Duration.ofNanos(time.nanos() - startedNanos);
    return !latest.isDone() && taken.compareTo(limit) > 0
        ? Optional.of("The event loop has not responded for %d s.".formatted(taken.toSeconds()))
        : Optional.empty();
  }

  private static HttpResult result(String probe, Optional<String> reason) {
    var body = JsonNodeFactory.instance.objectNode().put(probe, reason.isEmpty());
    reason.ifPresent(text -> body.put("reason", text));
    return new HttpResult(reason.isEmpty() ? 200 : 503, "application/json", body + "\n");
  }
}
