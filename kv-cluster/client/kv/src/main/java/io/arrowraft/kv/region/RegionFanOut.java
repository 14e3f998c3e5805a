package io.arrowraft.kv.region;

import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.kv.retry.WriteWindow;
import io.arrowraft.runtime.Async;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a task over items in many regions, with a limit on concurrent batches. Items that a batch
 * could not process because its region changed are regrouped and retried. After a failure no new
 * batch starts, and the failure is reported only when all running batches have finished, so that
 * cleanup does not race with them.
 *
 * <p>If the backoff is throttled, its {@link WriteWindow} further limits the number and the size of
 * the batches.
 */
final class RegionFanOut<T> {
  private final RegionCalls calls;
  private final BatchShape<T> shape;
  private final RegionTask<T> task;
  private final int inFlightMax;
  private final Backoff backoff;
  private final Deque<Pending<T>> waiting = new ArrayDeque<>();
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private int running;
  private Throwable failure;

  private record Pending<T>(RegionBatch<T> batch, Backoff backoff) {}

  RegionFanOut(
      RegionCalls calls,
      BatchShape<T> shape,
      RegionTask<T> task,
      int inFlightMax,
      Backoff backoff) {
    this.calls = calls;
    this.shape = shape;
    this.task = task;
    this.inFlightMax = inFlightMax;
    this.backoff = backoff;
  }

  CompletableFuture<Void> run(List<T> items) {
    regroup(items, backoff);
    return done;
  }

  private void regroup(List<T> items, Backoff branch) {
    running++;
    calls
        .group(items, shape, branch)
        .whenComplete(
            (batches, failed) -> {
              running--;
              if (failed != null) {
                fail(failed);
              } else {
                enqueue(batches, branch);
              }
              advance();
            });
  }

  /**
   * Queues batches. A retry of a throttled write goes to the front of the queue, so that its
   * growing backoff slows down the remaining batches too.
   */
  private void enqueue(List<RegionBatch<T>> batches, Backoff branch) {
    for (int i = 0; i < batches.size(); i++) {
      Pending<T> pending = new Pending<>(batches.get(i), i == 0 ? branch : branch.fork());
      if (i == 0 && branch.window().isPresent()) {
        waiting.addFirst(pending);
      } else {
        waiting.addLast(pending);
      }
    }
  }

  /**
   * Dequeues the next batch. If the write is throttled, takes only as many items as the congestion
   * window allows.
   */
  private Pending<T> next() {
    Pending<T> next = waiting.remove();
    if (backoff.window().isEmpty()) {
      return next;
    }
    WriteWindow window = backoff.window().get();
    List<T> items = next.batch().items();
    int itemsMax = Math.min(items.size(), window.scaled(shape.itemsMax()));
    long bytesLeft = window.scaled(shape.bytesMax());
    int count = 0;
    while (count < itemsMax) {
      bytesLeft -= shape.bytes().applyAsInt(items.get(count));
      if (bytesLeft < 0 && count > 0) {
        break;
      }
      count++;
    }
    if (count == items.size()) {
      return next;
    }
    Region region = next.batch().region();
    waiting.addFirst(
        new Pending<>(
            new RegionBatch<>(region, items.subList(count, items.size())), next.backoff().fork()));
    return new Pending<>(new RegionBatch<>(region, items.subList(0, count)), next.backoff());
  }

  private int runningMax() {
    return backoff.window().map(WriteWindow::requests).orElse(inFlightMax);
  }

  private void advance() {
    while (failure == null && running < runningMax() && !waiting.isEmpty()) {
      start(next());
    }
    if (running == 0) {
      if (failure != null) {
        done.completeExceptionally(failure);
      } else if (waiting.isEmpty()) {
        done.complete(null);
      }
    }
  }

  private void start(Pending<T> next) {
    running++;
    attempt(next)
        .whenComplete(
            (left, failed) -> {
              if (failed != null) {
                running--;
                fail(failed);
                advance();
              } else if (left.isEmpty()) {
                running--;
                next.backoff().noteProgress();
                advance();
              } else {
                retry(left, next.backoff());
              }
            });
  }

  private CompletableFuture<List<T>> attempt(Pending<T> next) {
    try {
      return task.run(next.batch(), next.backoff());
    } catch (RuntimeException broken) {
      return CompletableFuture.failedFuture(broken);
    }
  }

  private void retry(List<T> left, Backoff branch) {
    branch
        .pause(
            BackoffKind.REGION_MOVED,
            "region routing changed with " + left.size() + " keys remaining")
        .whenComplete(
            (paused, exhausted) -> {
              running--;
              if (exhausted != null) {
                fail(exhausted);
                advance();
              } else {
                regroup(left, branch);
              }
            });
  }

  private void fail(Throwable failed) {
    if (failure == null) {
      failure = Async.cause(failed);
    }
  }
}
