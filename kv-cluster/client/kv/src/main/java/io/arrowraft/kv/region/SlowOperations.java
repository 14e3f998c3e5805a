package io.arrowraft.kv.region;

import io.arrowraft.kv.retry.OperationTrace;
import io.arrowraft.runtime.LogLineRateLimiter;
import io.arrowraft.runtime.TimeSource;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs slow operations with a breakdown of their time. The log is rate-limited, and each line
 * reports how many were suppressed before it. Confined to the client's event loop.
 */
final class SlowOperations {
  private static final Logger LOG = LoggerFactory.getLogger(SlowOperations.class);
  private static final int LINES_PER_SECOND_MAX = 10;

  private final Duration threshold;
  private final TimeSource time;
  private final Counter slow;
  private final LogLineRateLimiter lines;

  SlowOperations(Duration threshold, TimeSource time, MeterRegistry meters) {
    this.threshold = threshold;
    this.time = time;
    this.lines = new LogLineRateLimiter(LINES_PER_SECOND_MAX, time);
    this.slow =
        Counter.builder("arrowraft_client_slow_operations_total")
            .description("Number of operations that exceeded the slow-log threshold")
            .register(meters);
  }

  /**
   * Logs a finished operation if it was slow.
   *
   * @param failure null if the operation succeeded
   */
  void ended(long begunNanos, OperationTrace trace, Throwable failure) {
    long took = time.nanos() - begunNanos;
    if (took < threshold.toNanos()) {
      return;
    }
    slow.increment();
    Optional<Long> suppressed = lines.take();
    if (suppressed.isEmpty()) {
      return;
    }
    LOG.atWarn()
        .addKeyValue("took_ms", took / 1_000_000)
        .addKeyValue("outcome", failure == null ? "ok" : failure.getClass().getSimpleName())
        .addKeyValue("requests", trace.requests())
        .addKeyValue("slowest", trace.slowest())
        .addKeyValue("waits", trace.waits())
        .addKeyValue("waited_ms", trace.waited().toMillis())
        .addKeyValue("left_out", suppressed.get())
        .log("Slow operation");
  }
}
