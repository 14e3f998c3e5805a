package io.arrowraft.client.txn;

/**
 * Specifies which other commits a commit timestamp must follow, in addition to those that the
 * transaction has read.
 */
enum CommitOrder {
  /** Follows all commits that were acknowledged before the transaction began. */
  AFTER_BEGIN,
  /** Follows all commits that were acknowledged before {@code commit} was called. */
  AFTER_CALL
}
