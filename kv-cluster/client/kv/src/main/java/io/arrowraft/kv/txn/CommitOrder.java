package io.arrowraft.kv.txn;

/**
 * Specifies which other commits must get a lower commit timestamp than this transaction, in
 * addition to the commits whose data it has read.
 */
enum CommitOrder {
  /** Follows all commits that were acknowledged before the transaction began. */
  AFTER_BEGIN,
  /** Follows all commits that were acknowledged before {@code commit} was called. */
  AFTER_CALL
}
