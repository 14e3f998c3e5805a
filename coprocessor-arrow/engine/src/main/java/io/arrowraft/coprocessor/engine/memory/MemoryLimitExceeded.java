package io.arrowraft.coprocessor.engine.memory;

/**
 * An execution that needs all its rows at once, and more memory for them than it may hold. The same
 * request fails again. Partial aggregations and top-n never do: they hand on what they have.
 */
public final class MemoryLimitExceeded extends RuntimeException {
  private static final long serialVersionUID = 1L;

  MemoryLimitExceeded(long limit) {
    super(
        "the execution needs more than memoryLimitBytes = "
            + limit
            + "; this plan needs all its rows at once: group or sort by fewer distinct values, return"
            + " less, or raise the limit");
  }
}
