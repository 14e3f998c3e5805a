package io.arrowraft.server.coprocessor;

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
import java.util.function.LongSupplier;

/**
 * Scheduler of a store's plans, by what each has cost so far. The cost is measured, since the same
 * plan takes 3 ms over chunks and 300 over rows.
 *
 * <p>Plans run in time slices. A <em>light</em> one is admitted at once. After {@link #LIGHT_COST}
 * it is <em>heavy</em>: it sinks by one priority, so that light ones overtake it, and goes on only
 * with a permit. Permits are given in order of arrival, so that few hash tables grow at a time;
 * there is one for each worker, and half as many while the store serves writes. Safe for use by any
 * thread.
 */
final class PlanScheduler {
  static final Duration SLICE = Duration.ofMillis(5);
  static final Duration LIGHT_COST = Duration.ofMillis(25);

  /** Heavy plans that may wait for each worker; more are refused as "server is busy". */
  static final int WAITING_PER_WORKER = 32;

  private static final Duration WRITES_REMEMBERED = Duration.ofMillis(200);

  private final WorkerPool workers;
  private final int threads;
  private final TimeSource time;
  private final LongSupplier writes;

  // Guarded by the monitor.
  private final Set<Ticket> permitted = new LinkedHashSet<>();
  private final Set<Ticket> waiting = new LinkedHashSet<>();
  private long writesSeen;
  private long lookedNanos;
  private long writingUntilNanos;

  /**
   * @param writes how many writes the store has carried out as a leader
   */
  PlanScheduler(WorkerPool workers, int threads, TimeSource time, LongSupplier writes) {
    this.workers = workers;
    this.threads = threads;
    this.time = time;
    this.writes = writes;
    this.lookedNanos = time.nanos();
    this.writingUntilNanos = lookedNanos;
  }

  /**
   * @param onPermit called, on any thread, when the plan has waited for a permit and has it now
   */
  Ticket ticket(Priority priority, Runnable onPermit) {
    return new Ticket(priority, onPermit);
  }

  /** The place of one plan. Used by one thread at a time. */
  final class Ticket {
    private final Priority priority;
    private final Runnable onPermit;
    private long costNanos;
    private long sliceNanos;
    private long chargedUntilNanos;

    private Ticket(Priority priority, Runnable onPermit) {
      this.priority = priority;
      this.onPermit = onPermit;
    }

    /** Queues a turn, as {@link WorkerPool#execute} does. */
    void submit(Runnable turn) {
      Priority lower = priority == Priority.HIGH ? Priority.NORMAL : Priority.LOW;
      workers.execute(turn, isHeavy() ? lower : priority);
    }

    /** Begins a slice; {@code false} if the plan has to wait for a permit. */
    boolean beginSlice() {
      sliceNanos = 0;
      chargedUntilNanos = time.nanos();
      if (!isHeavy()) {
        return true;
      }
      enqueue(this);
      return grant(this);
    }

    /** Adds the time since the last call, or since the slice began, to the cost. */
    void charge() {
      long now = time.nanos();
      costNanos += now - chargedUntilNanos;
      sliceNanos += now - chargedUntilNanos;
      chargedUntilNanos = now;
    }

    boolean isSliceOver() {
      return sliceNanos >= SLICE.toNanos();
    }

    long costNanos() {
      return costNanos;
    }

    /** Gives up the permit, or the wait for it. Idempotent. */
    void release() {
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
      if (permitted.size() > permits()) {
        permitted.remove(ticket);
        waiting.add(ticket);
      }
    } else if (waiting.contains(ticket) || waiting.size() < WAITING_PER_WORKER * threads) {
      waiting.add(ticket);
    } else {
      throw RegionErrors.serverIsBusy(
          BusyCause.QUEUE_FULL, waiting.size() + " heavy plans wait already");
    }
  }

  private synchronized void remove(Ticket ticket) {
    permitted.remove(ticket);
    waiting.remove(ticket);
  }

  /** Hands out the free permits; whether {@code asking} has one. */
  private boolean grant(Ticket asking) {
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
      has = permitted.contains(asking);
    }
    woken.remove(asking);
    woken.forEach(ticket -> ticket.onPermit.run());
    return has;
  }

  private int permits() {
    long done = writes.getAsLong();
    if (done != writesSeen) {
      // All that is known of these writes is that they came after the last look.
      writingUntilNanos = lookedNanos + WRITES_REMEMBERED.toNanos();
      writesSeen = done;
    }
    lookedNanos = time.nanos();
    return writingUntilNanos - lookedNanos > 0 ? Math.max(1, threads / 2) : threads;
  }
}
