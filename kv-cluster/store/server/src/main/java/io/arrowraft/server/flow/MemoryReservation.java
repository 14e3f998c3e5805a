package io.arrowraft.server.flow;

import io.arrowraft.runtime.Invariant;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.ResponseMemory;
import java.time.Duration;

/**
 * A memory reservation in the {@link StoreMemoryPool}. Grow it before allocating memory, and close
 * it once the memory is freed. Closing is idempotent. Growing a closed reservation is a bug, but
 * does not affect the pool. Thread-safe.
 */
public final class MemoryReservation implements ResponseMemory, AutoCloseable {
  /**
   * Reservations up to this size are not counted in the pool and are never rejected. Most requests
   * are small and should not be delayed or rejected because of large ones.
   */
  static final long UNCOUNTED_BYTES = 64 << 10;

  /** Minimum growth increment, so that many small allocations rarely touch the shared pool. */
  private static final long STEP_BYTES = 256 << 10;

  /**
   * The error returned when the memory pool is exhausted. One instance is shared, because the error
   * is frequent under overload and never varies.
   */
  private static final RegionErrorException BUSY =
      RegionErrors.serverIsBusy(
          BusyCause.BUDGET_IN_USE,
          "the memory pool for large requests and responses is exhausted; retry later, or request"
              + " less data",
          Duration.ofMillis(200));

  private final StoreMemoryPool pool;
  private long neededBytes;
  private long reservedBytes;
  private boolean closed;

  MemoryReservation(StoreMemoryPool pool) {
    this.pool = pool;
  }

  /** Returns the error for requests that are rejected because the pool is exhausted. */
  public static RegionErrorException busy() {
    return BUSY;
  }

  /**
   * Like {@link #tryGrow}, but for memory that the caller can do without. Such memory is granted
   * only while enough of the pool remains for other requests. Pass 0 to test whether enough
   * remains.
   */
  public synchronized boolean tryGrowSpare(long bytes) {
    long needed = neededBytes + bytes;
    if (!closed && needed > UNCOUNTED_BYTES) {
      long more = needed > reservedBytes ? Math.max(needed - reservedBytes, STEP_BYTES) : 0;
      if (!pool.trySpare(more)) {
        return false;
      }
      reservedBytes += more;
    }
    neededBytes = needed;
    return true;
  }

  /** Releases part of the reservation. A small surplus may stay reserved for later growth. */
  public synchronized void shrink(long bytes) {
    Invariant.check(bytes <= neededBytes, "more memory was released than reserved", "bytes", bytes);
    neededBytes -= bytes;
    if (!closed && reservedBytes - neededBytes >= 2 * STEP_BYTES) {
      account(neededBytes + STEP_BYTES);
    }
  }

  /**
   * Tries to reserve {@code bytes} more. On failure, returns false and leaves the reservation
   * unchanged.
   */
  public synchronized boolean tryGrow(long bytes) {
    long needed = neededBytes + bytes;
    if (!closed && needed > UNCOUNTED_BYTES && needed > reservedBytes) {
      long more = Math.max(needed - reservedBytes, STEP_BYTES);
      if (!pool.tryReserve(this, more)) {
        return false;
      }
      reservedBytes += more;
    }
    neededBytes = needed;
    return true;
  }

  /**
   * Reserves memory for data that is being added to a response.
   *
   * @throws RegionErrorException with a retryable error if the pool is exhausted
   */
  @Override
  public void add(long bytes) {
    if (!tryGrow(bytes)) {
      throw BUSY;
    }
  }

  @Override
  public synchronized void atLeast(long bytes) {
    if (bytes > neededBytes) {
      add(bytes - neededBytes);
    }
  }

  /**
   * Sets the reservation to the memory actually in use, which may be more or less than before.
   * Never fails.
   */
  public synchronized void resize(long bytes) {
    neededBytes = bytes;
    if (!closed) {
      account(bytes > UNCOUNTED_BYTES ? bytes : 0);
    }
  }

  /**
   * Adjusts the amount reserved in the pool. Small reservations, the common case, do not touch the
   * shared pool.
   */
  private void account(long bytes) {
    if (bytes > reservedBytes) {
      pool.reserve(bytes - reservedBytes);
    } else if (bytes < reservedBytes) {
      pool.release(this, reservedBytes - bytes, bytes == 0);
    }
    reservedBytes = bytes;
  }

  /** Returns whether this reservation is counted in the pool. */
  public synchronized boolean isCounted() {
    return reservedBytes > 0;
  }

  /** Releases the whole reservation. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    account(0);
  }
}
