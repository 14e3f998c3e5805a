package io.arrowraft.server.flow;

import io.arrowraft.runtime.Invariant;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A store's memory pool for allocations whose size depends on remote input: decoded requests,
 * unsent responses, snapshot chunks and plan state. Each consumer holds a {@link
 * MemoryReservation}, grows it before allocating, and closes it when the memory is freed.
 * Thread-safe.
 *
 * <p>One reservation at a time may exceed the limit. Otherwise every request could hold half of the
 * memory it needs and none would finish. For example, with a limit of 100 MB and eight responses of
 * 45 MB, two fit and a third may exceed the limit. Until it is released, the others are rejected
 * with a retryable error.
 *
 * <p>A consumer that can work with less memory, such as an aggregation that can flush its groups,
 * requests <em>spare</em> memory. Such requests leave a quarter of the pool for consumers that
 * cannot.
 */
public final class StoreMemoryPool {
  /**
   * {@code 1 / KEPT_PART} of the pool is kept for essential allocations and is never granted for
   * optional ones.
   */
  private static final int KEPT_PART = 4;

  private final AtomicLong usedBytes = new AtomicLong();
  private final Counter rejected;
  private volatile long bytesMax;

  /** The only reservation allowed to exceed the limit, or null if there is none. */
  private MemoryReservation exempt;

  /**
   * Creates a pool.
   *
   * @param bytesMax limit on the total size of all reservations
   */
  public StoreMemoryPool(long bytesMax, MeterRegistry meters) {
    reconfigure(bytesMax);
    this.rejected =
        Counter.builder("arrowraft_server_memory_refused_total")
            .description("Requests rejected because the request memory pool was exhausted")
            .register(meters);
    Gauge.builder("arrowraft_server_memory_claimed_bytes", usedBytes, AtomicLong::get)
        .description(
            "Memory reserved for requests, responses, coprocessor plans and snapshot chunks")
        .register(meters);
    Gauge.builder("arrowraft_server_memory_limit_bytes", this, pool -> pool.bytesMax)
        .description("Size limit of the request memory pool")
        .register(meters);
  }

  /** Changes the limit of a running store. Existing reservations are not affected. */
  public void reconfigure(long changedBytesMax) {
    if (changedBytesMax < 1) {
      throw new IllegalArgumentException(
          "memoryBytesMax must be positive, but is " + changedBytesMax);
    }
    bytesMax = changedBytesMax;
  }

  /** Creates an empty reservation. */
  public MemoryReservation open() {
    return new MemoryReservation(this);
  }

  /** Returns the limit on the total size of all reservations. */
  public long bytesMax() {
    return bytesMax;
  }

  /** Returns the number of bytes currently reserved. */
  public long usedBytes() {
    return usedBytes.get();
  }

  /**
   * Tries to reserve {@code bytes} of optional memory, leaving a quarter of the pool for essential
   * allocations.
   */
  boolean trySpare(long bytes) {
    long bound = bytesMax;
    return tryReserve(bytes, bound - bound / KEPT_PART);
  }

  private boolean tryReserve(long bytes, long bound) {
    long used = usedBytes.get();
    while (used + bytes <= bound) {
      if (usedBytes.compareAndSet(used, used + bytes)) {
        return true;
      }
      used = usedBytes.get();
    }
    return false;
  }

  /** Tries to reserve {@code bytes} more for {@code reservation}. */
  boolean tryReserve(MemoryReservation reservation, long bytes) {
    if (tryReserve(bytes, bytesMax)) {
      return true;
    }
    if (exempts(reservation)) {
      usedBytes.addAndGet(bytes);
      return true;
    }
    rejected.increment();
    return false;
  }

  private synchronized boolean exempts(MemoryReservation reservation) {
    if (exempt == null) {
      exempt = reservation;
    }
    return exempt == reservation;
  }

  /** Reserves memory unconditionally, even beyond the limit. */
  void reserve(long bytes) {
    usedBytes.addAndGet(bytes);
  }

  /**
   * Returns memory to the pool.
   *
   * @param all whether the reservation is now empty
   */
  void release(MemoryReservation reservation, long bytes, boolean all) {
    long left = usedBytes.addAndGet(-bytes);
    Invariant.check(left >= 0, "more memory was released than reserved", "left", left);
    if (all || left <= bytesMax) {
      endExemption(reservation);
    }
  }

  private synchronized void endExemption(MemoryReservation reservation) {
    if (exempt == reservation) {
      exempt = null;
    }
  }
}
