package io.arrowraft.runtime.threads;

import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An event loop that runs on the single thread of another executor. That thread counts as being
 * {@linkplain #inLoop in the loop} only while it runs one of the loop's tasks.
 */
final class SharedThreadLoop implements StoppableLoop {
  private final String name;
  private final ScheduledExecutorService thread;
  private final FaultHandler faults;

  /** Held while a task runs, so that {@link #close} can wait for it. */
  private final ReentrantLock running = new ReentrantLock();

  private volatile boolean closed;

  SharedThreadLoop(String name, ScheduledExecutorService thread, FaultHandler faults) {
    this.name = name;
    this.thread = thread;
    this.faults = faults;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void execute(Runnable task) {
    try {
      thread.execute(() -> runGuarded(task));
    } catch (RejectedExecutionException stopped) {
      closed = true;
    }
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    try {
      Future<?> scheduled =
          thread.schedule(() -> runGuarded(task), delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> scheduled.cancel(false);
    } catch (RejectedExecutionException stopped) {
      closed = true;
      return () -> {};
    }
  }

  @Override
  public boolean inLoop() {
    return running.isHeldByCurrentThread();
  }

  private void runGuarded(Runnable task) {
    running.lock();
    try {
      if (!closed) {
        task.run();
      }
    } catch (Throwable failure) {
      if (faults.report("event loop " + name, failure)) {
        closed = true;
      }
    } finally {
      running.unlock();
    }
  }

  @Override
  public void close() {
    closed = true;
  }

  @Override
  public boolean awaitTermination(Duration timeout) throws InterruptedException {
    boolean idle = running.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS);
    if (idle) {
      running.unlock();
    }
    return idle;
  }
}
