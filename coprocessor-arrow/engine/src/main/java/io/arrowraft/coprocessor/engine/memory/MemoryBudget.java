package io.arrowraft.coprocessor.engine.memory;

/**
 * The memory of one execution, of two kinds.
 *
 * <ul>
 *   <li><em>Working memory</em> holds one batch on its way through the plan. It is allocated from
 *       the budget itself.
 *   <li><em>Gathered memory</em> holds the groups or top rows of a step, and is allocated from its
 *       {@link Share}. When it runs short, the step emits a partial result; a plan that cannot do
 *       that fails.
 * </ul>
 *
 * <p>Both together never exceed the total limit, whatever the {@link MemoryAccount} would grant.
 */
public final class MemoryBudget extends HeapAllocator {
  private final long limit;
  private final long totalLimit;
  private final MemoryAccount account;
  private final boolean canHandOn;
  private long working;
  private long gathered;
  private boolean wasShort;

  /**
   * @param limit of gathered memory, in bytes
   * @param totalLimit of all memory, in bytes
   * @param canHandOn whether the execution can send what it has gathered at any time
   */
  public MemoryBudget(long limit, long totalLimit, MemoryAccount account, boolean canHandOn) {
    // The rest is for working memory, and for the copy that growing or sorting needs.
    this.limit = canHandOn ? Math.min(limit, totalLimit / 3) : limit;
    this.totalLimit = totalLimit;
    this.account = account;
    this.canHandOn = canHandOn;
  }

  /** A budget for work that is not part of a plan and has a fixed limit of its own. */
  public static MemoryBudget standalone(long totalLimit) {
    return new MemoryBudget(totalLimit, totalLimit, MemoryAccount.UNSHARED, false);
  }

  @Override
  public void reserve(long bytes) {
    requireWithinTotal(bytes);
    account.grow(bytes);
    working += bytes;
  }

  @Override
  public void release(long bytes) {
    account.shrink(bytes);
    working -= bytes;
    requireNotNegative(working);
  }

  @Override
  public boolean isUnderPressure() {
    return working > totalLimit / 4;
  }

  @Override
  boolean isWithinLimit(long bytes) {
    return bytes <= totalLimit - working - gathered;
  }

  private void requireWithinTotal(long bytes) {
    if (!isWithinLimit(bytes)) {
      throw MemoryLimitExceeded.ofTotal(working + gathered + bytes, totalLimit);
    }
  }

  /** Whether there is room to gather more. */
  private boolean tryGather(long bytes) {
    if (!canHandOn) {
      gather(bytes);
      return true;
    }
    if (gathered + bytes > limit || !isWithinLimit(bytes) || !account.tryGrow(bytes)) {
      return false;
    }
    gathered += bytes;
    return true;
  }

  /** Takes what rows bring that are already here, and remembers if there was no room for it. */
  private void gather(long bytes) {
    if (gathered + bytes > limit) {
      requireHandingOn();
      wasShort = true;
    }
    requireWithinTotal(bytes);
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

  /** Fails unless the execution can emit a partial result to free its gathered memory. */
  public void requireHandingOn() {
    if (!canHandOn) {
      throw MemoryLimitExceeded.ofGathered(limit);
    }
  }

  /** Gives everything back. */
  public void close() {
    account.shrink(working + gathered);
    working = 0;
    gathered = 0;
  }

  /** The allocator of one step's groups or top rows. */
  public final class Share extends HeapAllocator {
    private long allocated;
    // At least what is allocated and at least the baseline; the excess over that is gathered.
    private long reserved;
    private long baseline = Long.MAX_VALUE;

    /**
     * Ends the construction of the step. What it has allocated so far is working memory and stays
     * reserved, so that a few groups never depend on memory to spare.
     */
    public void fixBaseline() {
      baseline = reserved;
    }

    /** Reserves {@code bytes} for the next allocations, if that much memory is to spare. */
    public boolean tryReserve(long bytes) {
      long missing = allocated + bytes - reserved;
      if (missing > 0) {
        if (!tryGather(missing)) {
          return false;
        }
        reserved += missing;
      }
      return true;
    }

    @Override
    public void reserve(long bytes) {
      long missing = allocated + bytes - reserved;
      if (missing > 0) {
        if (baseline == Long.MAX_VALUE) {
          MemoryBudget.this.reserve(missing);
        } else {
          gather(missing);
        }
        reserved += missing;
      }
      allocated += bytes;
    }

    @Override
    public void release(long bytes) {
      allocated -= bytes;
      requireNotNegative(allocated);
      long excess = reserved - Math.max(allocated, baseline);
      if (bytes > 0 && excess > 0) {
        free(excess);
        reserved -= excess;
      }
    }

    /** Releases everything that was allocated; the step must drop all references to it. */
    public void releaseAll() {
      release(allocated);
    }

    @Override
    public boolean isUnderPressure() {
      return false;
    }

    @Override
    boolean isWithinLimit(long bytes) {
      return allocated + bytes <= reserved || gathered + bytes <= limit;
    }

    public boolean isShort() {
      return MemoryBudget.this.isShort();
    }

    public long limit() {
      return limit;
    }
  }
}
