package io.arrowraft.spark.planner.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs the same work on the calling thread and on other threads, as far as they are free. The work
 * takes batches from a shared source, so it is complete when all threads that began it have ended.
 */
final class Workers {
  private final AtomicReference<Throwable> failure = new AtomicReference<>();

  /** Each thread holds the read lock while it works. */
  private final ReadWriteLock working = new ReentrantReadWriteLock();

  private boolean over;

  private Workers() {}

  /**
   * Returns when no thread works any more, or throws the first failure.
   *
   * @param work receives a test for whether another thread has failed, and must then end soon
   */
  static void run(Executor executor, int threads, Consumer<BooleanSupplier> work) {
    Workers workers = new Workers();
    List<FutureTask<Void>> others = new ArrayList<>();
    for (int i = 1; i < threads; i++) {
      others.add(new FutureTask<>(() -> workers.take(work), null));
    }
    others.forEach(executor::execute);
    workers.take(work);
    if (workers.failure.get() != null) {
      others.forEach(task -> task.cancel(/* mayInterruptIfRunning= */ true));
    }
    workers.working.writeLock().lock();
    try {
      workers.over = true;
    } finally {
      workers.working.writeLock().unlock();
    }
    if (workers.failure.get() instanceof Error error) {
      throw error;
    } else if (workers.failure.get() != null) {
      throw (RuntimeException) workers.failure.get();
    }
  }

  private void take(Consumer<BooleanSupplier> work) {
    working.readLock().lock();
    try {
      if (!over) {
        work.accept(() -> failure.get() != null);
      }
    } catch (RuntimeException | Error thrown) {
      failure.compareAndSet(null, thrown);
    } finally {
      working.readLock().unlock();
    }
  }
}
