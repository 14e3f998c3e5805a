package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;

/** Strategy of one kind of commit for the keys that a prewrite may lock. */
interface PrewriteLocks {
  /** The effect of a mutation on a key that its own transaction has locked. */
  enum Rewrite {
    /** None: the mutation is a duplicate, or a later one has superseded it. */
    IGNORED,
    /** It is rejected, because another write of the transaction occupies the key. */
    KEY_EXISTS,
    /** It is applied, subject to the usual check against the committed value. */
    OVER_COMMITTED_VALUE,
    /** It is applied, and the transaction has deleted any committed value. */
    OVER_DELETE
  }

  /**
   * Decides what a mutation does to a key that holds {@code own}, a lock of the same transaction.
   */
  default Rewrite rewrite(PrewriteMutation mutation, Lock own) throws Abort {
    return Rewrite.IGNORED;
  }

  /** The key is locked by this transaction already: the command is a repetition. */
  void locked(Lock own);

  /** The key was checked and takes no lock. */
  void checked();

  /**
   * The key may be locked.
   *
   * @param inline the value if it is short, else null
   * @param held the lock that the transaction has on the key, pessimistic or replaced, or null
   */
  void lock(Changes changes, Bytes key, LockType type, Bytes inline, Lock held);

  /** Adds what comes after all keys, and says what the prewrite has settled. */
  Prewrite.Result finish(Changes changes);

  /** What to answer when the transaction has committed before. */
  Prewrite.Result committedBefore(long commitTs);
}
