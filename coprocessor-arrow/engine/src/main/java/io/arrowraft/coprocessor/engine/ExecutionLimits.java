package io.arrowraft.coprocessor.engine;

/**
 * Limits that a store sets for one execution; a request may ask for less, never for more.
 *
 * @param memoryBytesMax for groups and kept rows; an execution that needs more hands on what it
 *     has, or is refused if it cannot
 * @param batchBytesMax a result batch is sent when it has this many bytes, though it has fewer rows
 *     than asked for
 * @param totalBytesMax for all memory of the execution; one that needs more fails
 */
public record ExecutionLimits(long memoryBytesMax, int batchBytesMax, long totalBytesMax) {
  /** Enough to return a row of the largest size that a store accepts. */
  private static final long TOTAL_BYTES_MIN = 64L << 20;

  private static final int TOTAL_PER_GATHERED = 4;

  public static final ExecutionLimits DEFAULT = new ExecutionLimits(256L << 20, 1 << 20);

  public ExecutionLimits {
    if (memoryBytesMax < 1 || batchBytesMax < 1 || totalBytesMax < 1) {
      throw new IllegalArgumentException(
          "limits must be positive: "
              + memoryBytesMax
              + ", "
              + batchBytesMax
              + ", "
              + totalBytesMax);
    }
  }

  /** Limits with a total of four times {@code memoryBytesMax}, and at least 64 MiB. */
  public ExecutionLimits(long memoryBytesMax, int batchBytesMax) {
    this(
        memoryBytesMax,
        batchBytesMax,
        Math.max(
            TOTAL_BYTES_MIN,
            TOTAL_PER_GATHERED * Math.min(memoryBytesMax, Long.MAX_VALUE / TOTAL_PER_GATHERED)));
  }

  /** These limits with a total of at most the size of a memory pool, or 64 MiB if that is more. */
  public ExecutionLimits within(long poolBytes) {
    return new ExecutionLimits(
        memoryBytesMax,
        batchBytesMax,
        Math.min(totalBytesMax, Math.max(TOTAL_BYTES_MIN, poolBytes)));
  }
}
