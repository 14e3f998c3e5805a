package io.arrowraft.coprocessor.engine.parallel;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;

/**
 * Runs independent tasks on several threads. Allocators are not thread-safe, so tasks must not
 * share one.
 */
public interface ParallelTasks {
  /** With fewer rows than this, starting a thread costs more than it saves. */
  int ROWS_PER_TASK_MIN = 1 << 14;

  /** One of several numbered tasks. */
  @FunctionalInterface
  interface Task {
    /** Runs the task with an index, and charges its work to the meter of the current thread. */
    void run(int index, WorkMeter meter);
  }

  /** Returns the maximum number of tasks that run at the same time. */
  int threads();

  /**
   * Runs the tasks 0 to {@code count - 1}. When all have ended, it returns or throws the first
   * failure, and their writes are visible to the caller.
   */
  void run(int count, Task task);

  /** Returns the number of tasks among which to divide some rows. */
  default int countFor(int rows) {
    return Math.max(1, Math.min(threads(), rows / ROWS_PER_TASK_MIN));
  }

  /** Returns the first row of a task, if rows are divided evenly among {@code count} tasks. */
  static int firstRow(int index, int count, int rows) {
    return (int) ((long) rows * index / count);
  }

  /** Returns an implementation that runs all tasks on the calling thread. */
  static ParallelTasks serial(WorkMeter meter) {
    return new ParallelTasks() {
      @Override
      public int threads() {
        return 1;
      }

      @Override
      public void run(int count, Task task) {
        for (int index = 0; index < count; index++) {
          task.run(index, meter);
        }
      }
    };
  }
}
