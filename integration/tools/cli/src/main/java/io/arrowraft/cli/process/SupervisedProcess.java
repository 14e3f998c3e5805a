package io.arrowraft.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps one process of a local cluster running. The process is restarted whenever it exits, with
 * exponential backoff while it fails to become ready. Its failures do not affect other processes. A
 * dedicated thread supervises it until {@link #stop} is called or the node is removed or loses its
 * data.
 */
final class SupervisedProcess {
  private static final Duration BACKOFF_MIN = Duration.ofSeconds(1);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(30);

  /**
   * How long to wait for the process to become ready. It exceeds a store's own startup timeout, so
   * that the store can report what it was waiting for.
   */
  private static final Duration START_TIMEOUT = Duration.ofMinutes(6);

  /**
   * Number of start attempts after which callers stop waiting for the process. Restarts continue in
   * the background.
   */
  private static final int ATTEMPTS_AWAITED = 3;

  private final String name;
  private final Supplier<ServerProcess> factory;
  private final Consumer<String> statusListener;
  private final Runnable removed;
  private final CompletableFuture<Boolean> startResult = new CompletableFuture<>();
  private ServerProcess current;
  private boolean stopping;

  /** The process has lost data and must be replaced. Restarting it cannot succeed. */
  static final class DataLostException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    DataLostException(String message) {
      super(message);
    }
  }

  /**
   * The result of one attempt to run the process.
   *
   * @param startError why the process did not become ready, or null if it did
   */
  private record AttemptResult(String startError, int code) {
    private static final int UNSTARTED = -1;

    static AttemptResult unstarted(String startError) {
      return new AttemptResult(startError, UNSTARTED);
    }

    boolean isRemoval() {
      return code == FatalExit.STORE_REMOVED;
    }

    boolean isConfigurationError() {
      return startError != null && (code == UNSTARTED || FatalExit.isConfigurationError(code));
    }
  }

  /**
   * @param factory creates a new process for each attempt
   * @param statusListener receives status messages for the user
   * @param removed called when the exit code shows that the process must never be restarted
   */
  SupervisedProcess(
      String name,
      Supplier<ServerProcess> factory,
      Consumer<String> statusListener,
      Runnable removed) {
    this.name = name;
    this.factory = factory;
    this.statusListener = statusListener;
    this.removed = removed;
  }

  String name() {
    return name;
  }

  void start() {
    Thread supervisor = new Thread(this::supervise, name + "-supervisor");
    supervisor.setDaemon(true);
    supervisor.start();
  }

  /**
   * Returns a future that completes with true once the process is serving, or with false if it is
   * still being retried or was removed. If the first start fails with an argument or environment
   * error, the future fails with that message, but the process is still retried in case the user
   * fixes the cause. If the process has lost data, the future fails with {@link DataLostException}
   * and the process is not retried.
   */
  CompletableFuture<Boolean> startResult() {
    return startResult;
  }

  /** Stops supervision. The process itself keeps running until {@link #awaitExit}. */
  synchronized void stop() {
    stopping = true;
    notifyAll();
  }

  /**
   * Signals to the process that the whole cluster is stopping, so that it skips leadership
   * transfers.
   */
  synchronized void stopWithCluster() {
    stop();
    if (current != null) {
      current.endInput();
    }
  }

  /** Stops the process, and kills it if that takes longer than {@code timeout}. */
  void awaitExit(Duration timeout, boolean stopRequested) throws InterruptedException {
    ServerProcess last;
    synchronized (this) {
      last = current;
    }
    if (last != null) {
      last.stop(timeout, stopRequested);
    }
  }

  private void supervise() {
    Duration pause = BACKOFF_MIN;
    try {
      for (int attempt = 1; ; attempt++) {
        AttemptResult result = runOnce();
        if (isStopping()) {
          return;
        }
        if (result.isRemoval()) {
          removed.run();
          startResult.complete(false);
          return;
        }
        if (result.code() == FatalExit.DATA_LOST) {
          DataLostException lost =
              new DataLostException(result.startError() + "; it will not be restarted");
          if (!startResult.completeExceptionally(lost)) {
            statusListener.accept(lost.getMessage());
          }
          return;
        }
        if (result.isConfigurationError() && !startResult.isDone()) {
          startResult.completeExceptionally(new IllegalStateException(result.startError()));
        } else if (result.startError() == null) {
          // The process had become ready, so its startup time already limits the rate of restarts.
          pause = Duration.ZERO;
          statusListener.accept(
              "%s exited with code %d; restarting it".formatted(name, result.code()));
        } else {
          statusListener.accept(
              "%s; next attempt in %d s".formatted(result.startError(), pause.toSeconds()));
        }
        if (attempt >= ATTEMPTS_AWAITED) {
          startResult.complete(false);
        }
        if (isStoppedWithin(pause)) {
          return;
        }
        pause =
            pause.isZero()
                ? BACKOFF_MIN
                : Collections.min(List.of(pause.multipliedBy(2), BACKOFF_MAX));
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      startResult.complete(false);
    }
  }

  /**
   * Runs the process once. A failure to launch it, for example due to low memory, counts as a
   * normal attempt.
   */
  private AttemptResult runOnce() throws InterruptedException {
    ServerProcess process;
    try {
      process = launch();
    } catch (IOException failure) {
      return AttemptResult.unstarted(
          "%s cannot be started: %s".formatted(name, failure.getMessage()));
    }
    if (process == null) {
      return AttemptResult.unstarted(name + " is being stopped");
    }
    String startError = awaitServing(process);
    return new AttemptResult(startError, process.awaitExit());
  }

  private synchronized ServerProcess launch() throws IOException {
    if (stopping) {
      return null;
    }
    ServerProcess process = factory.get();
    process.start();
    current = process;
    return process;
  }

  /**
   * Returns null once the process is serving. Otherwise returns the reason for the failure, after
   * the process has exited.
   */
  private String awaitServing(ServerProcess process) throws InterruptedException {
    try {
      process.ready().get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      statusListener.accept("%s: pid %d".formatted(name, process.pid()));
      startResult.complete(true);
      return null;
    } catch (ExecutionException failed) {
      return failed.getCause().getMessage();
    } catch (TimeoutException late) {
      process.stop(Duration.ZERO, false);
      return "%s did not become ready within %d s (log: %s)"
          .formatted(name, START_TIMEOUT.toSeconds(), process.logDirectory());
    }
  }

  private synchronized boolean isStopping() {
    return stopping;
  }

  private synchronized boolean isStoppedWithin(Duration pause) throws InterruptedException {
    long end = System.nanoTime() + pause.toNanos();
    while (!stopping) {
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (left <= 0) {
        return false;
      }
      wait(left);
    }
    return true;
  }
}
