package io.arrowraft.runtime;

/**
 * Schedules transfers one after another, so that together they keep to a rate. It only computes
 * times, in {@link TimeSource#nanos}; the caller delays or rejects the transfer. Not thread-safe.
 *
 * <p>At 1 MB per second, three transfers of 500 kB that arrive together start after 0, 0.5 and 1
 * second. Capacity that was not used does not accumulate.
 */
public final class ByteRateLimiter {
  private static final double NANOS_PER_SECOND = 1e9;

  private long reservedUntilNanos;

  public ByteRateLimiter(long nowNanos) {
    this.reservedUntilNanos = nowNanos;
  }

  /** Returns when the next transfer can start, which is not before {@code earliestNanos}. */
  public long nextStart(long earliestNanos) {
    return reservedUntilNanos - earliestNanos > 0 ? reservedUntilNanos : earliestNanos;
  }

  /**
   * Reserves the time for a transfer from {@link #nextStart}, and returns when that time ends.
   *
   * @param bytesPerSecond the current limit, which must be positive and may differ between calls
   */
  public long reserve(long earliestNanos, long bytes, double bytesPerSecond) {
    reservedUntilNanos =
        nextStart(earliestNanos) + (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
    return reservedUntilNanos;
  }
}
