package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.LockedKey;

/** The reason a command failed, with the details that a client needs to handle the failure. */
public sealed interface TxnError {

  /** The cause of a write conflict. */
  enum ConflictReason {
    /** The key has a version newer than the optimistic transaction's snapshot. */
    OPTIMISTIC,
    /** The transaction itself has been rolled back. */
    SELF_ROLLED_BACK,
    /** The key has a version newer than the pessimistic statement's read. Retry the statement. */
    PESSIMISTIC_RETRY,
    /**
     * The key has a newer version, and the pessimistic transaction deferred its check to prewrite.
     */
    DEFERRED_CHECK
  }

  /** The reason a pessimistic lock is considered missing. */
  enum MissingLock {
    /** Another transaction has locked the key. */
    FOREIGN_LOCK,
    /** The pessimistic lock no longer exists, and the key may have changed since it was locked. */
    CHANGED,
    /** The existing lock is not the one that the client acquired. */
    TAKEN_AGAIN,
    /**
     * A key that the transaction did not lock has changed, which means that the lock on the other
     * key that protected it was lost.
     */
    GUARDED_KEY_CHANGED
  }

  /** The key is locked by another transaction. Resolve the lock or wait for it. */
  record KeyLocked(LockedKey locked) implements TxnError {}

  /** The write conflicts with another record of the key. The transaction must be restarted. */
  record WriteConflict(
      long startTs,
      long conflictStartTs,
      long conflictCommitTs,
      Bytes key,
      Bytes primary,
      ConflictReason reason)
      implements TxnError {}

  /** A key that must not exist has a value. */
  record AlreadyExists(Bytes key, long existingStartTs) implements TxnError {}

  /** There is no lock to commit: the transaction was rolled back or never prewrote the key. */
  record TxnLockNotFound(Bytes key, long startTs, long commitTs) implements TxnError {}

  /** The primary has neither a lock nor a record, and the caller did not request a rollback. */
  record TxnNotFound(long startTs, Bytes primaryKey) implements TxnError {}

  /** The commit timestamp is below {@code minCommitTs}. Retry with a new timestamp. */
  record CommitTsExpired(long startTs, long attemptedCommitTs, Bytes key, long minCommitTs)
      implements TxnError {}

  /** The transaction to roll back has already committed. */
  record Committed(long startTs, long commitTs, Bytes key) implements TxnError {}

  /** The transaction's lock on this key names a different primary. Check that key instead. */
  record PrimaryMismatch(LockedKey locked) implements TxnError {}

  /** An assertion of the client about the key's existence does not hold. */
  record AssertionFailed(
      long startTs,
      Bytes key,
      Prewrite.Assertion assertion,
      long existingStartTs,
      long existingCommitTs)
      implements TxnError {}

  /** An optimistic prewrite encountered a pessimistic lock of the same transaction. */
  record LockTypeMismatch(long startTs, Bytes key) implements TxnError {}

  /** A pessimistic lock is missing. The transaction must be restarted. */
  record PessimisticLockNotFound(long startTs, Bytes key, MissingLock reason) implements TxnError {}

  /** The transaction has already been rolled back on the key that it tried to lock. */
  record PessimisticLockRolledBack(long startTs, Bytes key) implements TxnError {}

  /** A commit timestamp that is not after the start timestamp. */
  record InvalidCommitTs(long startTs, long commitTs) implements TxnError {}

  /** More writers of one pipelined transaction have flushed a key than its lock can record. */
  record TooManyWriters(long startTs, Bytes key, int writersMax) implements TxnError {}

  /** Another user has locked the key with the same start timestamp. */
  record NotOwner(long startTs, Bytes key) implements TxnError {}

  /**
   * The command would decide a lock, but its transaction is not known to have that outcome.
   *
   * @param commitTs the requested outcome: a commit timestamp, or 0 for a rollback
   */
  record Unconfirmed(LockedKey locked, long commitTs) implements TxnError {}
}
