package io.arrowraft.server.snapshot;

import io.arrowraft.runtime.ByteRateLimiter;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.flow.MemoryReservation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Enforces a store's snapshot limits: concurrency, bandwidth and disk space. Thread-safe. */
public final class SnapshotBudget {
  /**
   * Disk space needed for an incoming snapshot, as a multiple of its size. The staged and the
   * installed copy briefly exist together.
   */
  private static final int COPIES = 2;

  private final TimeSource time;
  private final Supplier<Optional<MemoryReservation>> memory;
  private final AtomicInteger sending = new AtomicInteger();
  private final AtomicInteger receiving = new AtomicInteger();
  private final ByteRateLimiter out;
  private final ByteRateLimiter in;
  private volatile SnapshotLimits limits;
  private volatile long freeBytes = Long.MAX_VALUE;

  /**
   * Creates the budget.
   *
   * @param memory opens a reservation in the store's memory pool; returns empty if memory is not
   *     tracked
   */
  public SnapshotBudget(
      SnapshotLimits limits, TimeSource time, Supplier<Optional<MemoryReservation>> memory) {
    this.memory = memory;
    this.limits = limits;
    this.time = time;
    this.out = new ByteRateLimiter(time.nanos());
    this.in = new ByteRateLimiter(time.nanos());
  }

  public SnapshotLimits limits() {
    return limits;
  }

  /** Changes the limits of a running store. Transfers in progress continue. */
  public void reconfigure(SnapshotLimits changed) {
    limits = changed;
  }

  /** Opens a memory reservation for one outgoing snapshot; empty if memory is not tracked. */
  Optional<MemoryReservation> openReservation() {
    return memory.get();
  }

  /** Sets the disk space available to incoming snapshots, in bytes. */
  public void observeFreeSpace(long bytes) {
    freeBytes = bytes;
  }

  boolean beginSending() {
    return begin(sending, limits.sentMax());
  }

  void endSending() {
    sending.decrementAndGet();
  }

  boolean beginReceiving() {
    return begin(receiving, limits.receivedMax());
  }

  void endReceiving() {
    receiving.decrementAndGet();
  }

  /** Returns the number of snapshots being sent. */
  public int sending() {
    return sending.get();
  }

  /** Returns the number of snapshots being received. */
  int receiving() {
    return receiving.get();
  }

  private static boolean begin(AtomicInteger count, int max) {
    if (count.incrementAndGet() > max) {
      count.decrementAndGet();
      return false;
    }
    return true;
  }

  /** Returns whether there is enough disk space for a region of this size. */
  boolean hasSpaceFor(long bytes) {
    return Math.max(0, bytes) <= freeBytes / COPIES;
  }

  /**
   * Charges {@code bytes} to the send rate limit and returns how long to wait before sending them.
   */
  Duration paceOut(long bytes) {
    return pace(out, bytes);
  }

  /**
   * Charges {@code bytes} to the receive rate limit and returns how long to wait before requesting
   * more.
   */
  Duration paceIn(long bytes) {
    return pace(in, bytes);
  }

  private synchronized Duration pace(ByteRateLimiter direction, long bytes) {
    long now = time.nanos();
    long start = direction.nextStart(now);
    direction.reserve(start, bytes, limits.bytesPerSecond());
    return Duration.ofNanos(start - now);
  }
}
