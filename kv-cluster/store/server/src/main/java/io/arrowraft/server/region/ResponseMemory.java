package io.arrowraft.server.region;

/**
 * Reserves memory for a response while it is being built. Called before the memory is allocated.
 */
@FunctionalInterface
public interface ResponseMemory {
  /** A no-op instance for responses whose memory is not tracked. */
  ResponseMemory UNCOUNTED = bytes -> {};

  /**
   * Reserves {@code bytes} more.
   *
   * @throws RegionErrorException with a retryable error if the memory is not available
   */
  void add(long bytes);

  /**
   * Grows the reservation to at least {@code bytes} in total, to cover data that was not passed to
   * {@link #add}.
   *
   * @throws RegionErrorException with a retryable error if the memory is not available
   */
  default void atLeast(long bytes) {}
}
