package io.arrowraft.kv.batch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Queue of requests waiting for their stream to become writable. The order is FIFO as long as the
 * queueing delay is short.
 *
 * <p>If requests arrive faster than the store accepts them, FIFO would send each request just
 * before its deadline, and the store's work would be wasted for as long as the overload lasts. The
 * queue then switches to LIFO, because the newest request has the most time left (Maurer, "Fail at
 * Scale", ACM Queue 13 (8), 2015).
 */
final class BatchQueue {
  /** Queueing delay above which the queue is considered overloaded. */
  static final long OVERLOAD_DELAY_NANOS = 100_000_000;

  private static final int WAITING_MAX = 4096;

  private final Deque<BatchEntry> entries = new ArrayDeque<>();
  private boolean hasMoved;
  private long movedNanos;

  boolean isEmpty() {
    return entries.isEmpty();
  }

  boolean isFull() {
    return entries.size() >= WAITING_MAX;
  }

  void add(BatchEntry entry) {
    entries.addLast(entry);
  }

  /** Removes and returns the next request to send, or null if the queue is empty. */
  BatchEntry next(long nowNanos) {
    hasMoved = true;
    movedNanos = nowNanos;
    return isOverloaded(nowNanos) ? entries.pollLast() : entries.pollFirst();
  }

  boolean isOverloaded(long nowNanos) {
    BatchEntry oldest = entries.peekFirst();
    return oldest != null && nowNanos - oldest.sinceNanos() > OVERLOAD_DELAY_NANOS;
  }

  /**
   * Returns whether any other request has been dequeued for sending since {@code entry} was
   * submitted.
   */
  boolean hasMovedSince(BatchEntry entry) {
    return hasMoved && movedNanos - entry.sinceNanos() > 0;
  }

  /** Removes and returns the oldest request, or null if the queue is empty. */
  BatchEntry oldest() {
    return entries.pollFirst();
  }

  /**
   * Removes and returns the expired requests. Also discards requests that their callers have
   * abandoned.
   */
  List<BatchEntry> takeExpired(long nowNanos) {
    List<BatchEntry> late = new ArrayList<>();
    entries.removeIf(
        entry -> {
          boolean isLate = entry.deadline().isExpired(nowNanos);
          if (isLate) {
            late.add(entry);
          }
          return isLate || entry.abandoned().get();
        });
    return late;
  }

  /** Removes and returns all requests, in arrival order. */
  List<BatchEntry> takeAll() {
    List<BatchEntry> all = new ArrayList<>(entries);
    entries.clear();
    return all;
  }
}
