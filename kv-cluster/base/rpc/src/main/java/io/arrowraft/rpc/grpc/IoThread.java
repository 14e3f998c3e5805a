package io.arrowraft.rpc.grpc;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * A socket I/O thread that limits the time spent on client requests per event loop iteration
 * (turn). Remaining requests wait until the thread has polled all its connections again. Without
 * the limit, one iteration would process the backlog of many clients, and large messages from
 * peers, which take many iterations to read, would be delayed by seconds.
 *
 * <p>While requests are waiting, the budget of a turn is proportional to the time that the thread
 * spent on other work since the previous turn. A fixed budget would starve the requests when that
 * work is slow, as it is on a JVM that has just started.
 */
final class IoThread implements Executor {
  private static final long BUDGET_NANOS_MIN = 1_000_000;

  /** Far below an election timeout, so that a pause of the process does not delay peers again. */
  private static final long BUDGET_NANOS_MAX = 50_000_000;

  private final EventExecutor thread;

  // The following fields are confined to the I/O thread.
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private long spentNanos;
  private boolean turnEnds;
  private boolean serving;

  IoThread(EventExecutor thread) {
    this.thread = thread;
  }

  boolean isCurrent() {
    return thread.inEventLoop();
  }

  /**
   * Queues a task on the I/O thread, or runs it on the calling thread if the I/O thread has
   * stopped.
   */
  @Override
  public void execute(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException ended) {
      task.run();
    }
  }

  /**
   * Runs a client request now, or in a later iteration if the time budget is used up. Preserves
   * request order. Must be called on the I/O thread.
   */
  void serve(Runnable request) {
    if (!serving && waiting.isEmpty() && spentNanos < BUDGET_NANOS_MIN) {
      timed(request);
    } else {
      waiting.add(request);
    }
    if (!turnEnds) {
      turnEnds = true;
      execute(this::endTurn);
    }
  }

  private void timed(Runnable request) {
    long begin = System.nanoTime();
    serving = true;
    try {
      request.run();
    } finally {
      serving = false;
    }
    spentNanos += System.nanoTime() - begin;
  }

  private void endTurn() {
    spentNanos = 0;
    turnEnds = !waiting.isEmpty();
    if (turnEnds) {
      long yieldedAt = System.nanoTime();
      try {
        // Use a timer, because timers run after the connections are polled and plain tasks run
        // before.
        thread.schedule(() -> nextTurn(yieldedAt), 1, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException ended) {
        waiting.clear(); // The thread has stopped, so the connections of these requests are closed.
      }
    }
  }

  private void nextTurn(long yieldedAt) {
    long budgetNanos = budgetAfter(System.nanoTime() - yieldedAt);
    try {
      while (!waiting.isEmpty() && spentNanos < budgetNanos) {
        timed(waiting.remove());
      }
    } finally {
      endTurn();
    }
  }

  /** Returns the time for waiting requests, given the time that other work has just taken. */
  static long budgetAfter(long otherWorkNanos) {
    return Math.max(BUDGET_NANOS_MIN, Math.min(BUDGET_NANOS_MAX, otherWorkNanos / 2));
  }
}
