package io.arrowraft.sql.execute.route.analytical;

import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * Admission control: limits how many analytical statements compute at the same time. The others
 * wait in order of arrival. Thread-safe.
 */
public final class AnalyticsQueue {
  private final int runningMax;
  private final int queuedMax;
  private final ArrayDeque<CompletableFuture<Void>> waiting = new ArrayDeque<>();
  private int running;

  public AnalyticsQueue(int runningMax, int queuedMax, MeterRegistry meters) {
    this.runningMax = runningMax;
    this.queuedMax = queuedMax;
    Gauge.builder("arrowraft_sql_analytics_running", this, AnalyticsQueue::running)
        .description("Analytical statements that are computing.")
        .register(meters);
    Gauge.builder("arrowraft_sql_analytics_queued", this, AnalyticsQueue::queued)
        .description("Analytical statements that wait for another one to finish.")
        .register(meters);
  }

  /**
   * Requests a slot. The caller must pass the result to {@link #leave}, whether or not it has
   * completed.
   *
   * @param resuming whether the statement has had a slot before, in which case it is never rejected
   * @return a future that completes when the slot is granted
   */
  synchronized CompletableFuture<Void> enter(boolean resuming) {
    CompletableFuture<Void> ticket = new CompletableFuture<>();
    if (running < runningMax) {
      running++;
      ticket.complete(null);
    } else if (resuming || waiting.size() < queuedMax) {
      waiting.add(ticket);
    } else {
      throw SqlError.TOO_MANY_STATEMENTS.exception(
          "The server is busy: %d analytical queries are running and %d are waiting. Retry later, or increase the setting %s.",
          running, waiting.size(), SqlSettings.ANALYTICS_QUEUED_MAX.key());
    }
    return ticket;
  }

  /** Withdraws a request, or passes its slot to the next statement. */
  synchronized void leave(CompletableFuture<Void> ticket) {
    if (waiting.remove(ticket)) {
      return;
    }
    CompletableFuture<Void> next = waiting.poll();
    if (next == null) {
      running--;
    } else {
      next.complete(null);
    }
  }

  synchronized int running() {
    return running;
  }

  synchronized int queued() {
    return waiting.size();
  }
}
