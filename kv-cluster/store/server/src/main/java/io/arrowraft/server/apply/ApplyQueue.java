package io.arrowraft.server.apply;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;

/**
 * Ordered task queue of one replica on its apply loop. The queue can be suspended without blocking
 * the other replicas on the loop. Its size is bounded because Raft limits the entries that it hands
 * over for applying.
 */
final class ApplyQueue {
  private final EventLoop loop;
  private final TimeSource time;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  private boolean closed;

  /** Start time of the current suspension, or null if not suspended. Read by any thread. */
  private volatile Long suspendedSinceNanos;

  ApplyQueue(EventLoop loop, TimeSource time) {
    this.loop = loop;
    this.time = time;
  }

  /**
   * Returns how long the queue has been suspended, or zero if it is not. May be called from any
   * thread.
   */
  Duration suspendedFor() {
    Long since = suspendedSinceNanos;
    return since == null ? Duration.ZERO : Duration.ofNanos(time.nanos() - since);
  }

  /** Queues a task. May be called from any thread. */
  void submit(Runnable task) {
    loop.execute(
        () -> {
          if (!closed) {
            waiting.addLast(task);
            drain();
          }
        });
  }

  /** Adds a task to the front of the queue. Must be called from a running task. */
  void next(Runnable task) {
    loop.requireInLoop();
    waiting.addFirst(task);
  }

  /** Suspends the queue until {@link #resume} is called. Must be called from a running task. */
  void suspend() {
    loop.requireInLoop();
    suspendedSinceNanos = time.nanos();
  }

  /**
   * Resumes the queue after {@link #suspend}, running {@code task} first. May be called from any
   * thread.
   */
  void resume(Runnable task) {
    resume(task, () -> {});
  }

  /**
   * Resumes the queue with {@code task}, or runs {@code ifClosed} instead if the queue is closed.
   */
  void resume(Runnable task, Runnable ifClosed) {
    loop.execute(
        () -> {
          if (closed) {
            ifClosed.run();
          } else {
            suspendedSinceNanos = null;
            waiting.addFirst(task);
            drain();
          }
        });
  }

  /** Discards queued tasks and ignores new ones. Must be called on the apply loop. */
  void close() {
    loop.requireInLoop();
    closed = true;
    waiting.clear();
  }

  private void drain() {
    while (suspendedSinceNanos == null && !waiting.isEmpty()) {
      waiting.removeFirst().run();
    }
  }
}
