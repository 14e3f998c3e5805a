package io.arrowraft.pd.client;

import io.arrowraft.keys.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lock-free stack that passes timestamp requests from any thread to the client's event loop. The
 * loop drains it in one operation, so any number of callers needs only one loop task.
 */
final class TimestampRequestStack {

  /** One pending timestamp request. */
  static final class Caller {
    final CompletableFuture<Timestamp> result = new CompletableFuture<>();
    private Caller before;
    private long deadlineNanos;

    /**
     * Returns the deadline on the {@link io.arrowraft.runtime.TimeSource#nanos} clock, which is set
     * by the event loop.
     */
    long deadlineNanos() {
      return deadlineNanos;
    }
  }

  private final AtomicReference<Caller> last = new AtomicReference<>();

  /**
   * Adds a caller. May be called from any thread.
   *
   * @return true if the stack was empty, in which case the event loop must be notified
   */
  boolean add(Caller caller) {
    Caller before;
    do {
      before = last.get();
      caller.before = before;
    } while (!last.compareAndSet(before, caller));
    return before == null;
  }

  /** Moves all pending callers to the end of a queue, oldest first, and sets their deadline. */
  void moveTo(ArrayDeque<Caller> queue, long deadlineNanos) {
    Caller caller = last.getAndSet(null);
    List<Caller> newestFirst = new ArrayList<>();
    while (caller != null) {
      Caller before = caller.before;
      // Unlink the caller, so that a reference to it does not keep all earlier callers reachable.
      caller.before = null;
      caller.deadlineNanos = deadlineNanos;
      newestFirst.add(caller);
      caller = before;
    }
    for (int i = newestFirst.size() - 1; i >= 0; i--) {
      queue.addLast(newestFirst.get(i));
    }
  }
}
