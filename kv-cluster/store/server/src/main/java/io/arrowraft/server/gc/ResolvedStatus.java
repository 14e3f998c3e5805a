package io.arrowraft.server.gc;

/** Status of a transaction, as determined when resolving one of its locks. */
sealed interface ResolvedStatus {
  /** The transaction committed. Its remaining locks must be committed at the same timestamp. */
  record Committed(long commitTs) implements ResolvedStatus {}

  /** The transaction was rolled back, either earlier or by this status check. */
  record RolledBack() implements ResolvedStatus {}

  /** The pessimistic lock is obsolete and can be removed without writing a record. */
  record Unlocked() implements ResolvedStatus {}

  /** The transaction is still running, or is not known to have finished. */
  record Alive() implements ResolvedStatus {}
}
