package io.arrowraft.runtime.threads;

import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * An event loop with a dedicated thread. Tasks are held in a lock-free queue, and timers in a heap
 * that only the loop thread accesses.
 */
final class ThreadEventLoop implements StoppableLoop, Runnable {
  /** Maximum number of tasks run between timer checks. */
  private static final int TASKS_BEFORE_TIMERS = 64;

  /**
   * The maximum delay of a lazy task. If the loop thread is parked for at most this long,
   * submitting a lazy task does not wake it.
   */
  private static final long NAP_NANOS_MAX = Duration.ofMillis(250).toNanos();

  /**
   * Minimum number of cancelled timers that triggers their removal from the timer heap. Below this
   * number, they stay in the heap until they are due.
   */
  private static final int SWEEP_MIN = 256;

  private final String name;
  private final FaultHandler faults;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final PriorityQueue<ScheduledTask> timers = new PriorityQueue<>();
  private final Thread thread;
  private volatile boolean sleeping;

  /**
   * Whether the loop thread's current sleep ends within {@code NAP_NANOS_MAX}, so that lazy tasks
   * need not wake it.
   */
  private volatile boolean napping;

  private volatile boolean closed;
  private long timerSequence;

  /** The number of cancelled timers that are in the heap or queued to be added to it. */
  private final AtomicInteger cancelledTimers = new AtomicInteger();

  ThreadEventLoop(String name, FaultHandler faults) {
    this.name = name;
    this.faults = faults;
    this.thread = new Thread(this, name);
    this.thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void execute(Runnable task) {
    if (closed) {
      return;
    }
    tasks.add(task);
    // No wake-up is lost: the loop sets "sleeping" before its final check of the queue, so either
    // the loop sees this task or this thread sees the flag.
    if (sleeping) {
      LockSupport.unpark(thread);
    }
  }

  @Override
  public void executeLazily(Runnable task) {
    if (closed) {
      return;
    }
    tasks.add(task);
    // Read "sleeping" first: the loop writes "napping" before it sets "sleeping".
    if (sleeping && !napping) {
      LockSupport.unpark(thread);
    }
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    ScheduledTask scheduled = new ScheduledTask(System.nanoTime() + delay.toNanos(), task);
    if (inLoop()) {
      addTimer(scheduled);
    } else {
      execute(() -> addTimer(scheduled));
    }
    return scheduled;
  }

  @Override
  public boolean inLoop() {
    return Thread.currentThread() == thread;
  }

  @Override
  public void run() {
    while (!closed) {
      runDueTimers();
      if (!runTasks()) {
        sleep();
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
  }

  @Override
  public boolean awaitTermination(Duration timeout) throws InterruptedException {
    if (inLoop()) {
      return true;
    }
    thread.join(Math.max(1, timeout.toMillis()));
    return !thread.isAlive();
  }

  private void addTimer(ScheduledTask scheduled) {
    scheduled.sequence = timerSequence++;
    timers.add(scheduled);
  }

  private boolean runTasks() {
    for (int i = 0; i < TASKS_BEFORE_TIMERS; i++) {
      Runnable task = tasks.poll();
      if (task == null) {
        return i > 0;
      }
      runGuarded(task);
    }
    return true;
  }

  /**
   * Removes cancelled timers. Otherwise the timeouts of completed calls would fill the heap until
   * they are due.
   */
  private void sweepCancelledTimers() {
    int cancelled = cancelledTimers.get();
    if (cancelled >= SWEEP_MIN && cancelled > timers.size() / 2) {
      int before = timers.size();
      timers.removeIf(timer -> timer.cancelled);
      cancelledTimers.addAndGet(timers.size() - before);
    }
  }

  private void runDueTimers() {
    sweepCancelledTimers();
    ScheduledTask first;
    while ((first = timers.peek()) != null
        && (first.cancelled || first.dueNanos - System.nanoTime() <= 0)) {
      timers.poll();
      if (first.begin()) {
        runGuarded(first.task);
      } else {
        cancelledTimers.decrementAndGet();
      }
    }
  }

  private void sleep() {
    ScheduledTask first = timers.peek();
    long nanos = first == null ? Long.MAX_VALUE : first.dueNanos - System.nanoTime();
    napping = nanos <= NAP_NANOS_MAX;
    sleeping = true;
    try {
      if (!tasks.isEmpty() || closed) {
        return;
      }
      if (first == null) {
        LockSupport.park(this);
      } else {
        LockSupport.parkNanos(this, Math.max(1, nanos));
      }
    } finally {
      sleeping = false;
    }
  }

  private void runGuarded(Runnable task) {
    if (closed) {
      return;
    }
    try {
      task.run();
    } catch (Throwable failure) {
      if (faults.report("event loop " + name, failure)) {
        closed = true;
      }
    }
  }

  private final class ScheduledTask implements Timer, Comparable<ScheduledTask> {
    private final long dueNanos;
    private final Runnable task;
    private volatile boolean cancelled;
    private boolean started;
    private long sequence;

    ScheduledTask(long dueNanos, Runnable task) {
      this.dueNanos = dueNanos;
      this.task = task;
    }

    @Override
    public synchronized void cancel() {
      if (!cancelled && !started) {
        cancelled = true;
        cancelledTimers.incrementAndGet();
      }
    }

    /**
     * Marks the timer as started, after which it cannot be cancelled, and returns whether the task
     * should run.
     */
    private synchronized boolean begin() {
      started = true;
      return !cancelled;
    }

    @Override
    public int compareTo(ScheduledTask other) {
      long difference = dueNanos - other.dueNanos;
      return difference != 0 ? Long.signum(difference) : Long.compare(sequence, other.sequence);
    }
  }
}
