package io.arrowraft.kv.txn;

import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.runtime.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks work that continues after a transaction has returned, such as committing secondary keys or
 * rolling back. A failure is harmless, because other transactions resolve the locks when they
 * encounter them. Confined to the client's event loop.
 */
final class BackgroundWork {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundWork.class);

  private final RegionCalls calls;
  private final int runningMax;
  private final List<CompletableFuture<Void>> waitingForEnd = new ArrayList<>();
  private int running;

  BackgroundWork(RegionCalls calls) {
    this.calls = calls;
    this.runningMax = calls.options().limits().backgroundCommitsMax();
  }

  /**
   * Starts background work with a separate deadline.
   *
   * @return a future that never fails. It is normally already complete. If the concurrency limit is
   *     exceeded, it completes only when this work finishes
   */
  CompletableFuture<Void> start(
      String what, long startTs, Function<Backoff, CompletableFuture<Void>> work) {
    CompletableFuture<Void> ended = run(what, startTs, work);
    return running > runningMax ? ended : CompletableFuture.completedFuture(null);
  }

  /** Same as {@link #start}, but the future always completes only when the work finishes. */
  CompletableFuture<Void> run(
      String what, long startTs, Function<Backoff, CompletableFuture<Void>> work) {
    running++;
    CompletableFuture<Void> ended = new CompletableFuture<>();
    calls
        .background(work)
        .whenComplete(
            (done, failure) -> {
              running--;
              if (failure != null) {
                LOG.debug(
                    "Background lock cleanup failed, leaving the locks for readers to resolve:"
                        + " what={}, transaction={}",
                    what,
                    startTs,
                    Async.cause(failure));
              }
              ended.complete(null);
              if (running == 0) {
                waitingForEnd.forEach(waiting -> waiting.complete(null));
                waitingForEnd.clear();
              }
            });
    return ended;
  }

  /** Returns a future that completes when no background work is running. */
  CompletableFuture<Void> idle() {
    CompletableFuture<Void> idle = new CompletableFuture<>();
    if (running == 0) {
      idle.complete(null);
    } else {
      waitingForEnd.add(idle);
    }
    return idle;
  }
}
