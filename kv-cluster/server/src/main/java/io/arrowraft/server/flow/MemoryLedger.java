package io.arrowraft.server.flow;

import io.arrowraft.runtime.Invariant;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The one account of a store's memory for what is as large as others make it: requests that have
 * been unpacked, answers until they have left, pieces of snapshots, what plans gather. Each user
 * has a {@link MemoryClaim}, grows it before it takes memory, and closes it when the memory is free
 * again. Safe for use by any thread.
 *
 * <p>With a bound of 100 MB, of eight answers of 45 MB two fit. The third claim that wants to grow
 * past the bound may, since all might have got half of what they need, and nobody would end; while
 * it lasts, all others are refused and may come again.
 *
 * <p>Who can do with less, as an aggregation that sends the groups it has, asks for memory <em>to
 * spare</em>, and leaves a quarter of the bound to those who cannot.
 */
public final class MemoryLedger {
  /** One part of so many is never spared. */
  private static final int KEPT_PART = 4;

  private final AtomicLong usedBytes = new AtomicLong();
  private final Counter refused;
  private volatile long bytesMax;

  /** The one claim that may go past the bound; null if none has to. */
  private MemoryClaim exempt;

  /**
   * @param bytesMax what may be claimed in all
   */
  public MemoryLedger(long bytesMax, MeterRegistry meters) {
    reconfigure(bytesMax);
    this.refused =
        Counter.builder("arrowraft_server_memory_refused_total")
            .description("Requests refused because others have the memory for them")
            .register(meters);
    Gauge.builder("arrowraft_server_memory_claimed_bytes", usedBytes, AtomicLong::get)
        .description("Memory for requests, answers and pieces of snapshots")
        .register(meters);
    Gauge.builder("arrowraft_server_memory_limit_bytes", this, ledger -> ledger.bytesMax)
        .description("What may be claimed of it")
        .register(meters);
  }

  /** Changes the bound of a running store; what is claimed stays. */
  public void reconfigure(long changedBytesMax) {
    if (changedBytesMax < 1) {
      throw new IllegalArgumentException("memoryBytesMax must be positive, is " + changedBytesMax);
    }
    bytesMax = changedBytesMax;
  }

  /** A claim on nothing yet. */
  public MemoryClaim open() {
    return new MemoryClaim(this);
  }

  /** What may be claimed in all. */
  public long bytesMax() {
    return bytesMax;
  }

  /** What is claimed now. */
  public long usedBytes() {
    return usedBytes.get();
  }

  /** Whether there are {@code bytes} that nobody needs more than who asks. */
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

  /** Whether {@code claim} gets {@code bytes} more. */
  boolean tryReserve(MemoryClaim claim, long bytes) {
    if (tryReserve(bytes, bytesMax)) {
      return true;
    }
    if (exempts(claim)) {
      usedBytes.addAndGet(bytes);
      return true;
    }
    refused.increment();
    return false;
  }

  private synchronized boolean exempts(MemoryClaim claim) {
    if (exempt == null) {
      exempt = claim;
    }
    return exempt == claim;
  }

  /** Takes what has to be taken, whether there is room or not. */
  void reserve(long bytes) {
    usedBytes.addAndGet(bytes);
  }

  /**
   * @param all whether the claim has nothing left
   */
  void release(MemoryClaim claim, long bytes, boolean all) {
    long left = usedBytes.addAndGet(-bytes);
    Invariant.check(left >= 0, "more memory was released than claimed", "left", left);
    if (all || left <= bytesMax) {
      endExemption(claim);
    }
  }

  private synchronized void endExemption(MemoryClaim claim) {
    if (exempt == claim) {
      exempt = null;
    }
  }
}
