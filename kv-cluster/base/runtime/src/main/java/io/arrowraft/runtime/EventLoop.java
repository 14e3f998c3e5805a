package io.arrowraft.runtime;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs tasks one at a time, in submission order. An exception thrown by a task is reported to the
 * node's {@link FaultHandler} and does not affect other tasks, unless it is a fatal {@link
 * NodeFailure}, which stops the loop. Use an {@link OwnedLoop} for state that a failed task could
 * leave inconsistent. A periodic task must reschedule itself even if it fails.
 *
 * <p>The queue is unbounded. Code that submits work originating outside the node must limit it,
 * normally with a {@link Mailbox}.
 */
public interface EventLoop extends Executor {
  String name();

  /** Queues a task. Callable from any thread. After the loop has closed, the task is dropped. */
  @Override
  void execute(Runnable task);

  /**
   * Queues a non-urgent task behind the tasks already queued. An idle loop need not be woken, so
   * the task may be delayed until the next task or timer runs, though not indefinitely. Callable
   * from any thread.
   */
  default void executeLazily(Runnable task) {
    execute(task);
  }

  /** Runs {@code task} on this loop once {@code delay} has passed. Callable from any thread. */
  Timer schedule(Duration delay, Runnable task);

  /** Returns whether the caller is running on this loop. */
  boolean inLoop();

  /** Runs {@code task} immediately if the caller is on this loop, and queues it otherwise. */
  default void run(Runnable task) {
    if (inLoop()) {
      task.run();
    } else {
      execute(task);
    }
  }

  /**
   * Checks that the caller is running on this loop.
   *
   * @throws InvariantViolation if it is not
   */
  default void requireInLoop() {
    Invariant.check(inLoop(), "Called outside the owning event loop", "loop", name());
  }
}
