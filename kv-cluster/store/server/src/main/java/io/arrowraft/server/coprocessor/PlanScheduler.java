package io.arrowraft.server.coprocessor;

import io.arrowraft.runtime.HoldingTask;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Schedules a store's plans according to the execution time that each has used. The cost is
 * measured rather than estimated, because the same plan can take 3 ms on chunks and 300 ms on rows.
 *
 * <p>Plans run in time slices. A <em>light</em> plan is admitted immediately. After {@link
 * #LIGHT_COST} it becomes <em>heavy</em>: its priority drops by one level so that light plans
 * overtake it, and it needs a permit to continue. Permits are granted in arrival order, which
 * limits how many hash tables grow at the same time. There is one permit per worker, or half as
 * many while the store is serving writes. A plan that has run with a permit for {@link
 * #PERMIT_COST} passes it to a waiting plan.
 *
 * <p>A kernel cannot yield its worker, and a single row can keep it busy for minutes. Such a plan
 * is <em>blocking</em>. It loses its permit, and is rejected with "server is busy" if it would
 * occupy the last worker available to other plans. Thread-safe.
 */
final class PlanScheduler {
  static final Duration SLICE = Duration.ofMillis(5);
  static final Duration LIGHT_COST = Duration.ofMillis(25);

  private static final Duration PERMIT_COST = Duration.ofSeconds(2);

  /**
   * A plan is considered to block its worker when its kernels have run for this long without a
   * yield point.
   */
  private static final Duration BLOCKING_AFTER = Duration.ofSeconds(1);

  /**
   * Number of cancellation checks between clock reads. That many checks take millions of kernel
   * steps, so a process pause alone does not cause a plan to be treated as blocking its worker.
   */
  private static final int CHECKS_PER_CLOCK_READ = 64;

  /**
   * Maximum number of long-running plans per worker that may wait for a permit. Further plans are
   * rejected with "server is busy".
   */
  static final int WAITING_PER_WORKER = 32;

  private static final Duration WRITES_REMEMBERED = Duration.ofMillis(200);

  private final WorkerPool workers;
  private final int threads;
  private final TimeSource time;
  private final LongSupplier writes;

  private final AtomicInteger queuedTurns = new AtomicInteger();

  // Guarded by the monitor.
  private int blocking;
  private final Set<Ticket> permitted = new LinkedHashSet<>();
  private final Set<Ticket> waiting = new LinkedHashSet<>();
  private long writesSeen;
  private long lastCheckNanos;
  private long writingUntilNanos;

  /**
   * Creates a scheduler.
   *
   * @param writes supplies the number of writes that the store has completed as a leader
   */
  PlanScheduler(WorkerPool workers, int threads, TimeSource time, LongSupplier writes) {
    this.workers = workers;
    this.threads = threads;
    this.time = time;
    this.writes = writes;
    this.lastCheckNanos = time.nanos();
    this.writingUntilNanos = lastCheckNanos;
  }

  int threads() {
    return threads;
  }

  /**
   * Creates the scheduling state for a plan.
   *
   * @param onPermit called on any thread when the waiting plan is granted a permit
   */
  Ticket ticket(Priority priority, Runnable onPermit) {
    return new Ticket(priority, onPermit);
  }

  /** Scheduling state of one plan. Not thread-safe. */
  final class Ticket {
    private final Priority priority;
    private final Runnable onPermit;
    private long costNanos;
    private long sliceNanos;
    private long chargedUntilNanos;
    private long costAtPermitNanos;
    private int kernelChecks;
    private boolean isBlocking;

    private Ticket(Priority priority, Runnable onPermit) {
      this.priority = priority;
      this.onPermit = onPermit;
    }

    /** Queues the plan's next time slice, as {@link WorkerPool#execute} does. */
    void submit(Runnable turn, Runnable dropped) {
      Priority lower = priority == Priority.HIGH ? Priority.NORMAL : Priority.LOW;
      Runnable counted =
          () -> {
            queuedTurns.decrementAndGet();
            turn.run();
          };
      queuedTurns.incrementAndGet();
      try {
        workers.execute(new HoldingTask(counted, dropped), isHeavy() ? lower : priority);
      } catch (RejectedExecutionException full) {
        queuedTurns.decrementAndGet();
        throw full;
      }
    }

    /** Starts a time slice. Returns {@code false} if the plan must wait for a permit. */
    boolean beginSlice() {
      sliceNanos = 0;
      chargedUntilNanos = time.nanos();
      if (!isHeavy()) {
        return true;
      }
      enqueue(this);
      return grant(this);
    }

    /**
     * Adds the time elapsed since the last call, or since the time slice began, to the plan's total
     * execution time.
     */
    void charge() {
      long now = time.nanos();
      costNanos += now - chargedUntilNanos;
      sliceNanos += now - chargedUntilNanos;
      chargedUntilNanos = now;
      endBlocking();
    }

    /**
     * Detects a plan that has occupied its worker for too long without yielding. Called whenever a
     * kernel checks for cancellation.
     *
     * @throws io.arrowraft.server.region.RegionErrorException if the plan must free its worker
     */
    void onKernelCheck() {
      if (isBlocking
          || ++kernelChecks % CHECKS_PER_CLOCK_READ != 0
          || time.nanos() - chargedUntilNanos < BLOCKING_AFTER.toNanos()) {
        return;
      }
      isBlocking = tryAddBlocking();
      remove(this);
      grant(this);
      if (!isBlocking && queuedTurns.get() > 0) {
        throw RegionErrors.serverIsBusy(
            BusyCause.QUEUE_FULL,
            "too many plans need more than a second for one batch of rows; retry later, or use"
                + " shorter search patterns");
      }
    }

    private void endBlocking() {
      kernelChecks = 0;
      if (isBlocking) {
        isBlocking = false;
        removeBlocking();
      }
    }

    boolean isSliceOver() {
      return sliceNanos >= SLICE.toNanos();
    }

    long costNanos() {
      return costNanos;
    }

    /** Releases the permit or stops waiting for one. Idempotent. */
    void release() {
      endBlocking();
      if (isHeavy()) {
        remove(this);
        grant(this);
      }
    }

    private boolean isHeavy() {
      return costNanos >= LIGHT_COST.toNanos();
    }
  }

  private synchronized void enqueue(Ticket ticket) {
    if (permitted.contains(ticket)) {
      if (permitted.size() > permits()
          || (!waiting.isEmpty()
              && ticket.costNanos - ticket.costAtPermitNanos >= PERMIT_COST.toNanos())) {
        permitted.remove(ticket);
        waiting.add(ticket);
        ticket.costAtPermitNanos = ticket.costNanos;
      }
    } else if (waiting.contains(ticket) || waiting.size() < WAITING_PER_WORKER * threads) {
      waiting.add(ticket);
      ticket.costAtPermitNanos = ticket.costNanos;
    } else {
      throw RegionErrors.serverIsBusy(
          BusyCause.QUEUE_FULL, waiting.size() + " heavy plans are already queued");
    }
  }

  /**
   * Registers a plan that occupies its worker without yielding, or returns false if there are too
   * many such plans. One is always allowed, so that expensive plans complete one after another.
   */
  private synchronized boolean tryAddBlocking() {
    if (blocking >= Math.max(1, threads - 1)) {
      return false;
    }
    blocking++;
    return true;
  }

  private synchronized void removeBlocking() {
    blocking--;
  }

  private synchronized void remove(Ticket ticket) {
    permitted.remove(ticket);
    waiting.remove(ticket);
  }

  /** Grants free permits to waiting plans and returns whether {@code requester} holds one. */
  private boolean grant(Ticket requester) {
    List<Ticket> woken = new ArrayList<>();
    boolean has;
    synchronized (this) {
      int permits = permits();
      Iterator<Ticket> queue = waiting.iterator();
      while (permitted.size() < permits && queue.hasNext()) {
        Ticket next = queue.next();
        queue.remove();
        permitted.add(next);
        woken.add(next);
      }
      has = permitted.contains(requester);
    }
    woken.remove(requester);
    woken.forEach(ticket -> ticket.onPermit.run());
    return has;
  }

  private int permits() {
    long done = writes.getAsLong();
    if (done != writesSeen) {
      // The exact time of these writes is unknown, so assume that they happened right after the
      // previous check.
      writingUntilNanos = lastCheckNanos + WRITES_REMEMBERED.toNanos();
      writesSeen = done;
    }
    lastCheckNanos = time.nanos();
    return writingUntilNanos - lastCheckNanos > 0 ? Math.max(1, threads / 2) : threads;
  }
}
