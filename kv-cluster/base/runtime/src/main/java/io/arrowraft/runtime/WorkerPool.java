package io.arrowraft.runtime;

import java.util.concurrent.Executor;

/** A thread pool for long-running work and disk I/O. Tasks may run in any order. */
public interface WorkerPool extends Executor {
  String name();

  /**
   * Queues a task. Closing the pool drops queued tasks, so a task that holds a resource must be a
   * {@link HoldingTask}.
   *
   * @param priority the task's priority relative to other queued tasks
   * @throws java.util.concurrent.RejectedExecutionException if the queue is full or the pool is
   *     closed; callers convert this to their "busy" result
   */
  void execute(Runnable task, Priority priority);

  /** Queues a task with {@link Priority#NORMAL} priority. */
  @Override
  default void execute(Runnable task) {
    execute(task, Priority.NORMAL);
  }
}
