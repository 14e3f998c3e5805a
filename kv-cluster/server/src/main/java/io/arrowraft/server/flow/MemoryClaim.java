package io.arrowraft.server.flow;

import io.arrowraft.runtime.Invariant;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.Gathering;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import java.time.Duration;

/**
 * Claim of one user on the {@link MemoryLedger}. It grows before the memory is taken and is closed
 * once, when the memory is free; closing it again does nothing, and growing it then is a mistake
 * that leaves no trace in the ledger. Safe for use by any thread.
 */
public final class MemoryClaim implements Gathering, AutoCloseable {
  /**
   * Up to here a claim is neither counted nor refused: most requests are small, and had better not
   * pay or wait for the large ones.
   */
  static final long UNCOUNTED_BYTES = 64 << 10;

  /** Taken at a time, so that one who gathers small pieces seldom touches the ledger. */
  private static final long STEP_BYTES = 256 << 10;

  /** Frequent in an overload, and always the same. */
  private static final RegionErrorException BUSY =
      RegionErrors.serverIsBusy(
          BusyCause.BUDGET_IN_USE,
          "the memory for large requests and answers is in use; ask for less, or come again",
          Duration.ofMillis(200));

  private final MemoryLedger ledger;
  private long neededBytes;
  private long reservedBytes;
  private boolean closed;

  MemoryClaim(MemoryLedger ledger) {
    this.ledger = ledger;
  }

  /** What those are told for whom there is no room. */
  public static RegionErrorException busy() {
    return BUSY;
  }

  /**
   * As {@link #tryGrow}, for bytes that the user can do without: it gets them only as long as
   * enough is left for others, and 0 asks whether that is so.
   */
  public synchronized boolean tryGrowSpare(long bytes) {
    long needed = neededBytes + bytes;
    if (!closed && needed > UNCOUNTED_BYTES) {
      long more = needed > reservedBytes ? Math.max(needed - reservedBytes, STEP_BYTES) : 0;
      if (!ledger.trySpare(more)) {
        return false;
      }
      reservedBytes += more;
    }
    neededBytes = needed;
    return true;
  }

  /** Gives some of it back; a little may stay on account for the next time. */
  public synchronized void shrink(long bytes) {
    Invariant.check(
        bytes <= neededBytes, "more memory was given back than claimed", "bytes", bytes);
    neededBytes -= bytes;
    if (!closed && reservedBytes - neededBytes >= 2 * STEP_BYTES) {
      account(neededBytes + STEP_BYTES);
    }
  }

  /** Whether there was room for {@code bytes} more; if not, the claim stays as it is. */
  public synchronized boolean tryGrow(long bytes) {
    long needed = neededBytes + bytes;
    if (!closed && needed > UNCOUNTED_BYTES && needed > reservedBytes) {
      long more = Math.max(needed - reservedBytes, STEP_BYTES);
      if (!ledger.tryReserve(this, more)) {
        return false;
      }
      reservedBytes += more;
    }
    neededBytes = needed;
    return true;
  }

  /**
   * Grows for bytes that are put together for an answer.
   *
   * @throws RegionErrorException telling the caller to come again, if there is no room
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

  /** Says what is really taken, more or less than before; it is not refused any more. */
  public synchronized void settle(long bytes) {
    neededBytes = bytes;
    if (!closed) {
      account(bytes > UNCOUNTED_BYTES ? bytes : 0);
    }
  }

  /** Small claims, which are most, do not touch what all threads share. */
  private void account(long bytes) {
    if (bytes > reservedBytes) {
      ledger.reserve(bytes - reservedBytes);
    } else if (bytes < reservedBytes) {
      ledger.release(this, reservedBytes - bytes, bytes == 0);
    }
    reservedBytes = bytes;
  }

  /** Whether the ledger has it on account. */
  public synchronized boolean isCounted() {
    return reservedBytes > 0;
  }

  /** Gives everything back; idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    account(0);
  }
}
