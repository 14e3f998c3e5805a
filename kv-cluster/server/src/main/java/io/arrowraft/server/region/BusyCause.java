package io.arrowraft.server.region;

/**
 * The conditions for which a store may return {@code ServerIsBusy}. Clients retry that error until
 * their deadline, so each condition here clears without a change to the request. A request that an
 * idle, healthy store would also reject matches none of them and needs a non-retryable error.
 */
public enum BusyCause {
  /** A queue that counts requests is full. Every request fits into the empty queue. */
  QUEUE_FULL,
  /**
   * Other requests hold a byte budget. The budget must admit a request of any size when it is
   * otherwise unused, or reject an oversized request with a non-retryable error.
   */
  BUDGET_IN_USE,
  /** The storage engine is behind with flushes or compactions. */
  ENGINE_BEHIND,
  /** A merge, a leader transfer, a membership change or a conflicting command is in progress. */
  OPERATION_IN_PROGRESS,
  /** The placement driver or another store did not respond, or did not know the current state. */
  DEPENDENCY_UNAVAILABLE
}
