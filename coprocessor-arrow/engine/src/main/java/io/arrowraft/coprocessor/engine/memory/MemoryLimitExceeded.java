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

  static MemoryLimitExceeded ofState(long limit) {
    return new MemoryLimitExceeded(
        "The execution needs more than memoryLimitBytes = "
            + limit
            + " and its plan cannot return partial results. Group or sort by fewer distinct values,"
            + " return less data, or raise the limit.");
  }

  static MemoryLimitExceeded ofTotal(long needed, long limit) {
    return new MemoryLimitExceeded(
        "The plan needs at least %d bytes of memory and the limit is %d bytes. Compute fewer or shorter values for each row, or give the store more memory."
            .formatted(needed, limit));
  }

  /** Creates the exception for more buffered rows than an array can index. */
  public static MemoryLimitExceeded ofRows(int limit) {
    return new MemoryLimitExceeded(
        "A join or sort cannot buffer more than " + limit + " rows. Process fewer rows.");
  }

  /** Creates the exception for a result row that does not fit in a response. */
  public static MemoryLimitExceeded ofResult(long bytes, long limit) {
    return new MemoryLimitExceeded(
        "A result batch has %d bytes and the limit is %d bytes. Return fewer or shorter values for each row."
            .formatted(bytes, limit));
  }
}
