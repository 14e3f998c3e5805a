package io.arrowraft.server.apply;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;

/**
 * The work of one replica on its apply loop, in order. It can be held up while something happens
 * elsewhere, without holding up the other replicas of the loop. Raft bounds what it hands over, so
 * what waits here is bounded too.
 */
final class ApplyQueue {
  private final EventLoop loop;
  private final TimeSource time;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  private boolean closed;

  /** When the current hold began, or null. Read by any thread. */
  private volatile Long heldSinceNanos;

  ApplyQueue(EventLoop loop, TimeSource time) {
    this.loop = loop;
    this.time = time;
  }

  /** Returns the duration of the current hold; zero if there is none. Any thread. */
  Duration heldFor() {
    Long since = heldSinceNanos;
    return since == null ? Duration.ZERO : Duration.ofNanos(time.nanos() - since);
  }

  /** Queues a task. Any thread. */
  void submit(Runnable task) {
    loop.execute(
        () -> {
          if (!closed) {
            waiting.addLast(task);
            drain();
          }
        });
  }

  /** Within a task: this one comes before all that waits. */
  void next(Runnable task) {
    loop.requireInLoop();
    waiting.addFirst(task);
  }

  /** Within a task: nothing else happens until {@link #resume}. */
  void hold() {
    loop.requireInLoop();
    heldSinceNanos = time.nanos();
  }

  /** Goes on after a {@link #hold}, with this task. Any thread. */
  void resume(Runnable task) {
    resume(task, () -> {});
  }

  /** The same, with what is to be done in the place of the task if nothing is done any more. */
  void resume(Runnable task, Runnable ifClosed) {
    loop.execute(
        () -> {
          if (closed) {
            ifClosed.run();
          } else {
            heldSinceNanos = null;
            waiting.addFirst(task);
            drain();
          }
        });
  }

  /** Drops what waits and takes nothing any more. On the loop. */
  void close() {
    loop.requireInLoop();
    closed = true;
    waiting.clear();
  }

  private void drain() {
    while (heldSinceNanos == null && !waiting.isEmpty()) {
      waiting.removeFirst().run();
    }
  }
}
