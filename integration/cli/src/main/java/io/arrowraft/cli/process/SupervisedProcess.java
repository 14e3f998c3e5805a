package io.arrowraft.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One process of a local cluster that is kept running: it is started again whenever it ends, ever
 * more slowly while it does not come to serve. Whatever happens to it concerns no other process. A
 * thread of its own does all of this, until {@link #stop} or until there is nothing left to serve.
 */
final class SupervisedProcess {
  private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

  /** Above what a store grants itself for its start, so that it can say what it waited for. */
  private static final Duration START_BOUND = Duration.ofMinutes(6);

  /** After so many attempts nobody waits for the process any more; the attempts go on. */
  private static final int ATTEMPTS_AWAITED = 3;

  private final String name;
  private final Supplier<ServerProcess> factory;
  private final Consumer<String> news;
  private final Runnable removed;
  private final CompletableFuture<Boolean> settled = new CompletableFuture<>();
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
   * How an attempt ended.
   *
   * @param trouble what kept the process from serving; null if it has served
   */
  private record Ending(String trouble, int code) {
    private static final int UNSTARTED = -1;

    static Ending unstarted(String trouble) {
      return new Ending(trouble, UNSTARTED);
    }

    boolean isRemoval() {
      return code == FatalExit.STORE_REMOVED;
    }

    boolean isRefusal() {
      return trouble != null && (code == UNSTARTED || FatalExit.isRefusal(code));
    }
  }

  /**
   * @param factory makes the process anew for each attempt
   * @param news what a user should read
   * @param removed called when the process says that it is never to be started again
   */
  SupervisedProcess(
      String name, Supplier<ServerProcess> factory, Consumer<String> news, Runnable removed) {
    this.name = name;
    this.factory = factory;
    this.news = news;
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
   * Whether the process serves, once that is clear; false: it is still being tried, or has been
   * removed. Fails if the process refused its very first start, with its words; it is tried again
   * all the same, since somebody may mend the reason. A process that has lost data fails with
   * {@link DataLostException} and is not retried.
   */
  CompletableFuture<Boolean> settled() {
    return settled;
  }

  /** Ends the supervision; the process itself goes on until {@link #awaitEnd}. */
  synchronized void stop() {
    stopping = true;
    notifyAll();
  }

  /** Tells the process that the whole cluster stops, so that it hands nothing over. */
  synchronized void endWithCluster() {
    stop();
    if (current != null) {
      current.endInput();
    }
  }

  /** Ends the process, by force if it takes longer than {@code bound}. */
  void awaitEnd(Duration bound, boolean asked) throws InterruptedException {
    ServerProcess last;
    synchronized (this) {
      last = current;
    }
    if (last != null) {
      last.stop(bound, asked);
    }
  }

  private void supervise() {
    Duration pause = PAUSE_MIN;
    try {
      for (int attempt = 1; ; attempt++) {
        Ending ending = runOnce();
        if (isStopping()) {
          return;
        }
        if (ending.isRemoval()) {
          removed.run();
          settled.complete(false);
          return;
        }
        if (ending.code() == FatalExit.DATA_LOST) {
          DataLostException lost =
              new DataLostException(ending.trouble() + "; it will not be restarted");
          if (!settled.completeExceptionally(lost)) {
            news.accept(lost.getMessage());
          }
          return;
        }
        if (ending.isRefusal() && !settled.isDone()) {
          settled.completeExceptionally(new IllegalStateException(ending.trouble()));
        } else if (ending.trouble() == null) {
          pause = PAUSE_MIN;
          news.accept("%s ended with code %d; starting it again".formatted(name, ending.code()));
        } else {
          news.accept("%s; next attempt in %d s".formatted(ending.trouble(), pause.toSeconds()));
        }
        if (attempt >= ATTEMPTS_AWAITED) {
          settled.complete(false);
        }
        if (isStoppedWithin(pause)) {
          return;
        }
        pause = pause.multipliedBy(2).compareTo(PAUSE_MAX) < 0 ? pause.multipliedBy(2) : PAUSE_MAX;
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      settled.complete(false);
    }
  }

  /** A process that cannot even be made, for want of memory say, is an attempt like any other. */
  private Ending runOnce() throws InterruptedException {
    ServerProcess process;
    try {
      process = launch();
    } catch (IOException failure) {
      return Ending.unstarted("%s cannot be started: %s".formatted(name, failure.getMessage()));
    }
    if (process == null) {
      return Ending.unstarted(name + " is being stopped");
    }
    String trouble = awaitServing(process);
    return new Ending(trouble, process.awaitExit());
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

  /** Nothing once the process serves; else what kept it from that, and the process has ended. */
  private String awaitServing(ServerProcess process) throws InterruptedException {
    try {
      process.ready().get(START_BOUND.toMillis(), TimeUnit.MILLISECONDS);
      news.accept("%s: pid %d".formatted(name, process.pid()));
      settled.complete(true);
      return null;
    } catch (ExecutionException failed) {
      return failed.getCause().getMessage();
    } catch (TimeoutException late) {
      process.stop(Duration.ZERO, false);
      return "%s did not serve after %d s (log: %s)"
          .formatted(name, START_BOUND.toSeconds(), process.logDirectory());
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
