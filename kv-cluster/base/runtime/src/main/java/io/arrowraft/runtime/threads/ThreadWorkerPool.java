package io.arrowraft.runtime.threads;

import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.HoldingTask;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.WorkerPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A worker pool backed by real threads. Tasks wait in one queue per priority. Each submission also
 * queues a placeholder job (a turn) on the underlying executor, and that job picks a task by
 * priority when it starts. Thread-safe.
 */
final class ThreadWorkerPool implements WorkerPool {
  /**
   * One in this many task selections picks the queued task with the lowest priority, to prevent
   * starvation.
   */
  private static final int LOW_PRIORITY_INTERVAL = 8;

  private final String name;
  private final int queueMax;
  private final FaultHandler faults;
  private final BackgroundThreads policy;
  private final ThreadPoolExecutor turns;
  private final List<Queue<Runnable>> byPriority = new ArrayList<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final Runnable turn = this::runNext;

  private volatile boolean closed;

  /**
   * The number of task selections so far, which determines when a low-priority task goes first.
   * Deliberately unsynchronized, because lost updates are harmless.
   */
  private int begun;

  ThreadWorkerPool(
      String name, int threads, int queueMax, FaultHandler faults, BackgroundThreads policy) {
    this.policy = policy;
    this.name = name;
    this.queueMax = queueMax;
    this.faults = faults;
    for (int i = 0; i < Priority.values().length; i++) {
      byPriority.add(new ConcurrentLinkedQueue<>());
    }
    AtomicInteger next = new AtomicInteger();
    this.turns =
        new ThreadPoolExecutor(
            threads,
            threads,
            30,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> {
              Thread thread =
                  new Thread(
                      () -> {
                        policy.enter();
                        task.run();
                      },
                      name + "-" + next.getAndIncrement());
              thread.setDaemon(true);
              return thread;
            });
    turns.allowCoreThreadTimeOut(true);
  }

  /** Starts the threads now, and keeps them while they are idle. */
  void startAllThreads() {
    turns.allowCoreThreadTimeOut(false);
    turns.prestartAllCoreThreads();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void execute(Runnable task, Priority priority) {
    if (waiting.incrementAndGet() > queueMax) {
      waiting.decrementAndGet();
      throw new RejectedExecutionException(
          "Worker pool " + name + " is full: " + queueMax + " tasks are queued");
    }
    byPriority.get(priority.ordinal()).add(task);
    turns.execute(turn);
  }

  private void runNext() {
    Runnable task = next();
    if (task == null) {
      return;
    }
    waiting.decrementAndGet();
    try {
      policy.run(task);
    } catch (Throwable failure) {
      faults.report("worker pool " + name, failure);
    }
  }

  /**
   * Returns the next task to run, or null if the pool has closed. A task is always available,
   * because each task is queued before the executor job that calls this method.
   */
  private Runnable next() {
    boolean lowestFirst = ++begun % LOW_PRIORITY_INTERVAL == 0;
    int priorities = byPriority.size();
    while (!closed) {
      for (int i = 0; i < priorities; i++) {
        Runnable task = byPriority.get(lowestFirst ? priorities - 1 - i : i).poll();
        if (task != null) {
          return task;
        }
      }
      // A concurrent worker took a task from a queue not yet scanned, and the remaining task is in
      // a queue already scanned. Scan again.
      Thread.onSpinWait();
    }
    return null;
  }

  /** Drops queued tasks, releasing their resources, and interrupts running tasks. */
  void close() {
    closed = true;
    turns.shutdownNow();
    for (Queue<Runnable> queue : byPriority) {
      for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
        if (task instanceof HoldingTask holding) {
          holding.dropped().run();
        }
      }
    }
  }

  boolean awaitTermination(Duration timeout) throws InterruptedException {
    return turns.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }
}
