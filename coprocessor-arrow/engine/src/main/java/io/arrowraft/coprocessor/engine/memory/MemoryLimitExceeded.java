package io.arrowraft.coprocessor.engine.memory;

/**
 * Thrown when an execution exceeds its memory limit. Not retryable, because a retry would fail the
 * same way.
 */
public final class MemoryLimitExceeded extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private MemoryLimitExceeded(String message) {
    super(message);
  }

  static MemoryLimitExceeded ofGathered(long limit) {
    return new MemoryLimitExceeded(
        "the execution needs more than memoryLimitBytes = "
            + limit
            + "; this plan needs all its rows at once: group or sort by fewer distinct values, return"
            + " less, or raise the limit");
  }

  static MemoryLimitExceeded ofTotal(long needed, long limit) {
    return new MemoryLimitExceeded(
        "the plan needs at least %d bytes of memory and the limit is %d bytes; compute fewer or shorter values for each row, or give the store more memory"
            .formatted(needed, limit));
  }

  /** Creates the exception for a result row that does not fit in a response. */
  public static MemoryLimitExceeded ofResult(long bytes, long limit) {
    return new MemoryLimitExceeded(
        "a result batch has %d bytes and the limit is %d bytes; return fewer or shorter values for each row"
            .formatted(bytes, limit));
  }
}
