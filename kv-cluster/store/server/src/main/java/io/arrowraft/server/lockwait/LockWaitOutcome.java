package io.arrowraft.server.lockwait;

/** Outcome of a wait for a lock. */
public sealed interface LockWaitOutcome {
  /**
   * The lock request should be retried. The caller must report the outcome of the retry to {@code
   * turn}.
   */
  record Retry(Turn turn) implements LockWaitOutcome {}

  /** The wait timed out while the lock was still held. */
  record TimedOut() implements LockWaitOutcome {}

  /** The wait was aborted because of a deadlock. */
  record Deadlocked(Deadlock deadlock) implements LockWaitOutcome {}

  /**
   * A woken waiter's exclusive right to retry its lock request before the other waiters for the
   * same key.
   */
  @FunctionalInterface
  interface Turn {
    /**
     * Reports that the retry has finished. Must be called exactly once, before any other
     * notification of the outcome.
     *
     * @param holder start timestamp of the transaction that now holds the lock, as observed by the
     *     retry; 0 if the key is unlocked
     */
    void end(long holder);
  }
}
