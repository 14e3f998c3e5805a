package io.arrowraft.server.store;

import io.arrowraft.pd.client.PdException;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries startup requests while the placement driver is unreachable. After a power failure all
 * nodes restart together, so an existing store retries for a long time in case it came up first. A
 * new store fails sooner, because its placement driver address may be wrong and an operator is
 * probably watching. It still allows time for a placement driver that starts slowly on a busy
 * machine.
 */
final class StartupPdRetry {
  /** Retry timeout for each startup step that needs the placement driver. */
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Retry timeout for a store that has never run. */
  static final Duration NEW_STORE_TIMEOUT = Duration.ofSeconds(20);

  private static final Logger LOG = LoggerFactory.getLogger(StartupPdRetry.class);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final EventLoop loop;
  private final TimeSource time;
  private final BooleanSupplier hasRun;

  /**
   * Creates the retry helper.
   *
   * @param hasRun returns whether the store has already joined a cluster
   */
  StartupPdRetry(EventLoop loop, TimeSource time, BooleanSupplier hasRun) {
    this.loop = loop;
    this.time = time;
    this.hasRun = hasRun;
  }

  /**
   * Runs a request, retrying while the placement driver is unreachable.
   *
   * @param request called first on the calling thread, and on the event loop for each retry
   */
  <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Duration timeout = hasRun.getAsBoolean() ? TIMEOUT : NEW_STORE_TIMEOUT;
    call(request, Deadline.after(timeout, time), result);
    return result;
  }

  private <T> void call(
      Supplier<CompletableFuture<T>> request, Deadline deadline, CompletableFuture<T> result) {
    request
        .get()
        .whenComplete(
            (value, failure) -> {
              if (failure != null && shouldRetry(failure, deadline)) {
                LOG.atWarn()
                    .addKeyValue("remaining", Durations.format(deadline.remaining(time)))
                    .addKeyValue("reason", Async.cause(failure).getMessage())
                    .log("Waiting for the placement driver to become reachable");
                loop.schedule(PAUSE, () -> call(request, deadline, result));
              } else {
                Async.complete(result, value, failure);
              }
            });
  }

  private boolean shouldRetry(Throwable failure, Deadline deadline) {
    return isUnreachable(failure) && !deadline.isExpired(time);
  }

  static boolean isUnreachable(Throwable failure) {
    return Async.cause(failure) instanceof PdException rejection
        && (rejection.code() == PdException.Code.UNREACHABLE
            || rejection.code() == PdException.Code.TIMEOUT);
  }
}
