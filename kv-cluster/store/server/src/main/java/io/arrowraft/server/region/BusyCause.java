package io.arrowraft.server.region;

/**
 * The conditions for which a store may return {@code ServerIsBusy}. Clients retry that error until
 * their deadline, so each condition must be temporary and clear without a change to the request. A
 * request that even an idle, healthy store would reject must fail with a non-retryable error
 * instead.
 */
public enum BusyCause {
  /**
   * A queue with a limit on the number of requests is full. Any request is accepted once the queue
   * drains.
   */
  QUEUE_FULL,
  /**
   * Other requests have used up a limit measured in bytes. When nothing else counts against the
   * limit, a request of any size must either be admitted or fail with a non-retryable error.
   */
  BUDGET_IN_USE,
  /** The storage engine is behind with flushes or compactions. */
  ENGINE_BEHIND,
  /** A merge, a leader transfer, a membership change or a conflicting command is in progress. */
  OPERATION_IN_PROGRESS,
  /** The placement driver or another store did not respond, or did not know the current state. */
  DEPENDENCY_UNAVAILABLE
}
