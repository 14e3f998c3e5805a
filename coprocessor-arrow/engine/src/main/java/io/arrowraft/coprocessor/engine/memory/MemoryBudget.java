package io.arrowraft.coprocessor.engine.memory;

/**
 * The memory of one execution: what it holds, and whether it may hold more. An execution that finds
 * no room hands on what it has gathered; one whose steps need all rows at once cannot, and fails.
 */
public final class MemoryBudget {
  private final long limit;
  private final MemoryAccount account;
  private final boolean canHandOn;
  private long needed;
  private long gathered;
  private boolean wasShort;

  /**
   * @param limit of what is gathered
   * @param canHandOn whether the execution can send what it has gathered at any time
   */
  public MemoryBudget(long limit, MemoryAccount account, boolean canHandOn) {
    this.limit = limit;
    this.account = account;
    this.canHandOn = canHandOn;
  }

  /** Takes what the execution needs however few rows there are; the limit is not for that. */
  public void need(long bytes) {
    account.grow(bytes);
    needed += bytes;
  }

  public void release(long bytes) {
    account.shrink(bytes);
    needed -= bytes;
    requireNotNegative(needed);
  }

  /** Whether there is room to gather more. */
  private boolean tryGather(long bytes) {
    if (!canHandOn) {
      gather(bytes);
      return true;
    }
    if (gathered + bytes > limit || !account.tryGrow(bytes)) {
      return false;
    }
    gathered += bytes;
    return true;
  }

  /** Takes what rows bring that are already here, and remembers if there was no room for it. */
  private void gather(long bytes) {
    if (gathered + bytes > limit) {
      if (!canHandOn) {
        throw new MemoryLimitExceeded(limit);
      }
      wasShort = true;
    }
    if (!account.tryGrow(bytes)) {
      account.grow(bytes);
      wasShort = true;
    }
    gathered += bytes;
  }

  private void free(long bytes) {
    account.shrink(bytes);
    gathered -= bytes;
    requireNotNegative(gathered);
  }

  private static void requireNotNegative(long left) {
    if (left < 0) {
      throw new IllegalStateException("released " + -left + " bytes more than were taken");
    }
  }

  /** Whether what is gathered had better be handed on. */
  public boolean isShort() {
    wasShort = canHandOn && wasShort && (gathered > limit || !account.tryGrow(0));
    return wasShort;
  }

  /** For who finds no room although every request was granted: arrays have a longest length. */
  public void requireHandingOn() {
    if (!canHandOn) {
      throw new MemoryLimitExceeded(limit);
    }
  }

  /** Gives everything back. */
  public void close() {
    account.shrink(needed + gathered);
    needed = 0;
    gathered = 0;
  }

  /** What one step has gathered; all of it is freed when the step has handed it on. */
  public final class Share {
    private long bytes;

    /** Whether there is room for {@code more}, which the step can do without. */
    public boolean tryTake(long more) {
      if (!tryGather(more)) {
        return false;
      }
      bytes += more;
      return true;
    }

    /** Takes what the rows of the batch under way bring. */
    public void take(long more) {
      gather(more);
      bytes += more;
    }

    /** Gives back all that the step holds. */
    public void release() {
      release(bytes);
    }

    public void release(long less) {
      free(less);
      bytes -= less;
      requireNotNegative(bytes);
    }

    /** Says how much the step holds, of which it knew only afterwards. */
    public void settle(long held) {
      if (held > bytes) {
        take(held - bytes);
      } else {
        release(bytes - held);
      }
    }

    public boolean isShort() {
      return MemoryBudget.this.isShort();
    }

    public long limit() {
      return limit;
    }
  }
}
