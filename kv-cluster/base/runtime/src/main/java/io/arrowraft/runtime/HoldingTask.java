package io.arrowraft.runtime;

import java.util.Objects;

/**
 * A {@link WorkerPool} task that holds a resource, such as a storage engine snapshot, and releases
 * it after running.
 *
 * @param work the task to run
 * @param dropped runs instead of {@code work} if the pool closes before the task starts. The
 *     submitter may be handling a rejection of the task at the same time, so releasing the resource
 *     must be idempotent
 */
public record HoldingTask(Runnable work, Runnable dropped) implements Runnable {
  public HoldingTask {
    Objects.requireNonNull(work, "work");
    Objects.requireNonNull(dropped, "dropped");
  }

  @Override
  public void run() {
    work.run();
  }
}
