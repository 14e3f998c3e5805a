package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;

/** The protocol-specific part of a prewrite: how keys are locked and which result is returned. */
interface PrewriteLocks {
  /** The effect of a mutation on a key that its own transaction has locked. */
  enum Rewrite {
    /** The mutation has no effect: it is a duplicate, or a later one has superseded it. */
    IGNORED,
    /** The mutation is rejected, because another write of the transaction occupies the key. */
    KEY_EXISTS,
    /** The mutation is applied, subject to the usual check against the committed value. */
    OVER_COMMITTED_VALUE,
    /**
     * The mutation is applied without checking the committed value, because the transaction has
     * already deleted the key.
     */
    OVER_DELETE
  }

  /**
   * Decides what a mutation does to a key that holds {@code own}, a lock of the same transaction.
   */
  default Rewrite rewrite(PrewriteMutation mutation, Lock own) throws CommandAbortException {
    return Rewrite.IGNORED;
  }

  /** Called for a key that this transaction has already locked, that is, on a duplicate request. */
  void locked(Lock own);

  /**
   * Called for a {@code CHECK_NOT_EXISTS} mutation whose key does not exist. Such a key needs no
   * lock.
   */
  void checked();

  /**
   * Locks a key that has passed all checks.
   *
   * @param inline the value if it is short enough to inline; null otherwise
   * @param held the transaction's existing lock on the key (pessimistic or being replaced), or null
   */
  void lock(ModificationBuffer changes, Bytes key, LockType type, Bytes inline, Lock held);

  /** Adds any final changes after all keys are processed, and returns the prewrite's result. */
  Prewrite.Result finish(ModificationBuffer changes);

  /** Returns the result for a transaction that has already committed. */
  Prewrite.Result committedBefore(long commitTs);
}
