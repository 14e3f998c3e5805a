package io.arrowraft.server.lockwait;

import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionObserver;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Per-key queues of the requests that are waiting for locks on this store. Public methods may be
 * called from any thread; the queues are confined to the event loop.
 */
public final class LockQueues implements RegionObserver {
  private static final int RELEASE_COUNTERS = 4096;

  private final EventLoop loop;
  private final TimeSource time;
  private final DeadlockDetector detector;
  private final int waitersMax;
  private final LockHistory history;
  private final AtomicLongArray releases = new AtomicLongArray(RELEASE_COUNTERS);
  private final AtomicInteger waiters = new AtomicInteger();
  private final Map<Bytes, Queue> queues = new LinkedHashMap<>();
  private final Counter timedOut;
  private final Counter deadlocks;
  private long arrivals;

  /** Position in a queue: oldest transaction first, then by arrival order within a transaction. */
  private record Place(long startTs, long arrival) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int byAge = Long.compareUnsigned(startTs, other.startTs);
      return byAge != 0 ? byAge : Long.compare(arrival, other.arrival);
    }
  }

  private static final class Queue {
    private final TreeMap<Place, Waiter> waiting = new TreeMap<>();

    /**
     * Whether a waiter has been woken and is retrying its lock request. The other waiters for the
     * key wait for the outcome of that retry.
     */
    private boolean turnTaken;

    private boolean releasedMeanwhile;
  }

  private static final class Waiter {
    private final LockWait wait;
    private final Place place;
    private final CompletableFuture<LockWaitOutcome> end;
    private WaitFor edge;
    private Timer timer;

    Waiter(LockWait wait, Place place, CompletableFuture<LockWaitOutcome> end) {
      this.wait = wait;
      this.place = place;
      this.end = end;
      this.edge = wait.edge();
    }
  }

  /**
   * Creates the queues.
   *
   * @param waitersMax maximum number of waiters; further waits time out immediately
   */
  public LockQueues(
      EventLoop loop,
      TimeSource time,
      DeadlockDetector detector,
      int waitersMax,
      MeterRegistry meters) {
    this.loop = loop;
    this.time = time;
    this.detector = detector;
    this.waitersMax = waitersMax;
    this.history = new LockHistory(time);
    Gauge.builder("arrowraft_server_lock_waiters", waiters, AtomicInteger::get)
        .description("Requests that are waiting for a pessimistic lock")
        .register(meters);
    this.timedOut =
        Counter.builder("arrowraft_server_lock_waits_timed_out_total")
            .description("Lock waits that timed out or exceeded the limit on waiters")
            .register(meters);
    this.deadlocks =
        Counter.builder("arrowraft_server_lock_deadlocks_total")
            .description("Lock waits that were aborted because of a deadlock")
            .register(meters);
  }

  /**
   * Returns a counter that is incremented whenever a lock on the key is released. Several keys may
   * share a counter.
   */
  public long releases(Bytes key) {
    return releases.get(slot(key));
  }

  /**
   * Waits for a lock to be released.
   *
   * @return the outcome of the wait; never fails
   */
  public CompletableFuture<LockWaitOutcome> await(LockWait wait) {
    CompletableFuture<LockWaitOutcome> end = new CompletableFuture<>();
    if (waiters.incrementAndGet() > waitersMax) {
      waiters.decrementAndGet();
      timedOut.increment();
      end.complete(new LockWaitOutcome.TimedOut());
      return end;
    }
    loop.execute(() -> enter(wait, end));
    return end;
  }

  /** Wakes waiters after the locks on these keys have been, or may have been, released. */
  public void released(List<Bytes> keys) {
    for (Bytes key : keys) {
      releases.incrementAndGet(slot(key));
    }
    if (!keys.isEmpty() && waiters.get() > 0) {
      loop.execute(() -> keys.forEach(this::releasedOne));
    }
  }

  public LockHistory history() {
    return history;
  }

  /** Returns the current waits, for diagnostics. */
  public CompletableFuture<List<WaitFor>> waiting() {
    CompletableFuture<List<WaitFor>> all = new CompletableFuture<>();
    loop.execute(
        () -> {
          List<WaitFor> edges = new ArrayList<>();
          queues.values().forEach(q -> q.waiting.values().forEach(w -> edges.add(w.edge)));
          all.complete(edges);
        });
    return all;
  }

  /**
   * Wakes a region's waiters when its leadership or range changes, so that they retry on the
   * current leader.
   */
  @Override
  public void onEvent(RegionEvent event) {
    boolean moved =
        event instanceof RegionEvent.LeaderLost
            || event instanceof RegionEvent.Split
            || event instanceof RegionEvent.Destroyed;
    if (moved && waiters.get() > 0) {
      loop.execute(() -> wakeForRetry(event.regionId()));
    } else if (event instanceof RegionEvent.Merged merged && waiters.get() > 0) {
      loop.execute(() -> wakeForRetry(merged.source().getId()));
    }
  }

  private void enter(LockWait wait, CompletableFuture<LockWaitOutcome> end) {
    Bytes key = wait.edge().key();
    Duration timeout = wait.deadline().remaining(time);
    if (timeout.isZero() || releases(key) != wait.releasesBefore()) {
      waiters.decrementAndGet();
      end.complete(
          timeout.isZero()
              ? new LockWaitOutcome.TimedOut()
              : new LockWaitOutcome.Retry(holder -> {}));
      return;
    }
    Waiter waiter = new Waiter(wait, new Place(wait.edge().waiter(), arrivals++), end);
    queues.computeIfAbsent(key, none -> new Queue()).waiting.put(waiter.place, waiter);
    waiter.timer = loop.schedule(timeout, () -> timeOut(waiter));
    detect(waiter, timeout);
  }

  private void detect(Waiter waiter, Duration timeout) {
    if (!waiter.wait.detect()) {
      return;
    }
    WaitFor reported = waiter.edge;
    detector
        .waits(reported, timeout)
        .thenAccept(
            found ->
                found.ifPresent(
                    deadlock -> loop.execute(() -> abortDeadlocked(waiter, reported, deadlock))));
  }

  private void abortDeadlocked(Waiter waiter, WaitFor reported, Deadlock deadlock) {
    if (waiter.edge.equals(reported) && leave(waiter)) {
      deadlocks.increment();
      history.onDeadlock(deadlock);
      waiter.end.complete(new LockWaitOutcome.Deadlocked(deadlock));
    }
  }

  private void timeOut(Waiter waiter) {
    if (leave(waiter)) {
      timedOut.increment();
      history.onTimeout(waiter.edge);
      waiter.end.complete(new LockWaitOutcome.TimedOut());
    }
  }

  /** Removes a waiter from its queue. Returns false if it was already removed. */
  private boolean leave(Waiter waiter) {
    Queue queue = queues.get(waiter.edge.key());
    if (queue == null || queue.waiting.remove(waiter.place) == null) {
      return false;
    }
    waiters.decrementAndGet();
    waiter.timer.cancel();
    if (waiter.wait.detect()) {
      detector.ended(waiter.edge);
    }
    dropIfIdle(waiter.edge.key(), queue);
    return true;
  }

  private void dropIfIdle(Bytes key, Queue queue) {
    if (queue.waiting.isEmpty() && !queue.turnTaken) {
      queues.remove(key);
    }
  }

  private void releasedOne(Bytes key) {
    Queue queue = queues.get(key);
    if (queue == null) {
      return;
    }
    if (queue.turnTaken) {
      queue.releasedMeanwhile = true;
    } else {
      wakeFirst(key, queue);
    }
  }

  private void wakeFirst(Bytes key, Queue queue) {
    Optional<Waiter> first =
        Optional.ofNullable(queue.waiting.firstEntry()).map(Map.Entry::getValue);
    if (first.isEmpty()) {
      dropIfIdle(key, queue);
      return;
    }
    queue.turnTaken = true;
    queue.releasedMeanwhile = false;
    leave(first.get());
    first
        .get()
        .end
        .complete(
            new LockWaitOutcome.Retry(holder -> loop.execute(() -> turnEnded(key, queue, holder))));
  }

  private void turnEnded(Bytes key, Queue queue, long holder) {
    queue.turnTaken = false;
    if (holder == 0 || queue.releasedMeanwhile) {
      wakeFirst(key, queue);
      return;
    }
    for (Waiter waiter : List.copyOf(queue.waiting.values())) {
      if (waiter.wait.edge().waiter() == holder) {
        // Duplicate request: on retry it finds the lock that its own transaction has just acquired.
        wakeForRetry(waiter);
      } else {
        waitFor(waiter, holder);
      }
    }
    dropIfIdle(key, queue);
  }

  /**
   * Updates a waiter's edge in the wait-for graph after the lock has changed owner, which may break
   * or create a cycle.
   */
  private void waitFor(Waiter waiter, long holder) {
    if (waiter.edge.holder() == holder) {
      return;
    }
    if (waiter.wait.detect()) {
      detector.ended(waiter.edge);
    }
    waiter.edge = waiter.edge.on(holder);
    detect(waiter, waiter.wait.deadline().remaining(time));
  }

  private void wakeForRetry(long regionId) {
    List<Waiter> leaving = new ArrayList<>();
    for (Queue queue : queues.values()) {
      for (Waiter waiter : queue.waiting.values()) {
        if (waiter.wait.regionId() == regionId) {
          leaving.add(waiter);
        }
      }
    }
    leaving.forEach(this::wakeForRetry);
  }

  /**
   * Wakes a waiter so that it retries its lock request. The other waiters for the key do not wait
   * for the outcome of this retry.
   */
  private void wakeForRetry(Waiter waiter) {
    leave(waiter);
    waiter.end.complete(new LockWaitOutcome.Retry(holder -> {}));
  }

  private static int slot(Bytes key) {
    int hash = key.hashCode() * 0x9E3779B9;
    return (hash ^ (hash >>> 16)) & (RELEASE_COUNTERS - 1);
  }
}
