package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.mvcc.CommittedWrite;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.mvcc.WriteType;
import java.util.Optional;

/** Implements the prewrite of a single key. */
final class PrewriteRules {
  private final Prewrite prewrite;
  private final MvccReader reader;
  private final ModificationBuffer changes;
  private final PrewriteLocks locks;

  PrewriteRules(
      Prewrite prewrite, MvccReader reader, ModificationBuffer changes, PrewriteLocks locks) {
    this.locks = locks;
    this.prewrite = prewrite;
    this.reader = reader;
    this.changes = changes;
  }

  void apply(PrewriteMutation mutation) throws CommandAbortException {
    Lock lock = reader.lock(mutation.key());
    if (lock != null && lock.startTs() != prewrite.startTs()) {
      throw foreignLock(mutation, lock);
    }
    if (lock != null && !lock.isPessimistic()) {
      rewrite(mutation, lock);
      return;
    }
    boolean unchecked = prewrite.skipConstraintCheck();
    if (lock != null) {
      checkHeld(mutation, lock);
      unchecked = true; // unchanged since it was locked
    } else if (mustHoldLock(mutation)) {
      amend(mutation);
    }
    CommittedWrite newest = unchecked ? null : checkForNewerVersion(mutation);
    Optional<CommittedWrite> committed =
        CommitRules.ownVersion(reader, mutation.key(), prewrite.startTs(), newest);
    if (committed.isPresent()) {
      throw conflict(mutation.key(), committed.get(), TxnError.ConflictReason.OPTIMISTIC);
    }
    checkAssertion(mutation, newest, !unchecked);
    if (mutation.operation() == PrewriteMutation.Operation.CHECK_NOT_EXISTS) {
      locks.checked();
    } else {
      writeLock(mutation, lock);
    }
  }

  /**
   * Handles a key that this transaction has already prewritten. The existing lock rules out a write
   * conflict but does not show whether the key exists, because the lock may come from a put, a
   * delete or an undone write.
   */
  private void rewrite(PrewriteMutation mutation, Lock own) throws CommandAbortException {
    PrewriteLocks.Rewrite rewrite = locks.rewrite(mutation, own);
    if (rewrite == PrewriteLocks.Rewrite.IGNORED) {
      locks.locked(own);
      return;
    }
    if (rewrite == PrewriteLocks.Rewrite.KEY_EXISTS) {
      throw new CommandAbortException(
          new TxnError.AlreadyExists(mutation.key(), prewrite.startTs()));
    }
    if (rewrite == PrewriteLocks.Rewrite.OVER_COMMITTED_VALUE) {
      checkNotExists(mutation, Timestamps.MAX);
    }
    if (mutation.operation() == PrewriteMutation.Operation.CHECK_NOT_EXISTS) {
      locks.checked();
    } else {
      writeLock(mutation, own);
    }
  }

  private boolean mustHoldLock(PrewriteMutation mutation) {
    return prewrite.isPessimistic() && mutation.guard().kind() == PessimisticGuard.Kind.LOCK;
  }

  private CommandAbortException foreignLock(PrewriteMutation mutation, Lock lock) {
    if (mustHoldLock(mutation)) {
      return lockMissing(mutation.key(), TxnError.MissingLock.FOREIGN_LOCK);
    }
    // A pessimistic transaction holds a lock on another key that protects this one, so the foreign
    // lock's owner cannot be alive. Report a TTL of 0 to avoid waiting.
    Lock met = prewrite.isPessimistic() ? lock.withTtlMillis(0) : lock;
    return new CommandAbortException(new TxnError.KeyLocked(new LockedKey(mutation.key(), met)));
  }

  private void checkHeld(PrewriteMutation mutation, Lock lock) throws CommandAbortException {
    if (!prewrite.isPessimistic()) {
      throw new CommandAbortException(
          new TxnError.LockTypeMismatch(prewrite.startTs(), mutation.key()));
    }
    long expected = mutation.guard().expectedForUpdateTs();
    if (expected != 0 && lock.forUpdateTs() != expected) {
      throw lockMissing(mutation.key(), TxnError.MissingLock.TAKEN_AGAIN);
    }
  }

  /**
   * Allows the prewrite of a key whose pessimistic lock is missing, provided that the key cannot
   * have changed since it was locked (rule 43). The missing lock's timestamp is unknown, so the
   * check uses the transaction's start timestamp, which is earlier.
   */
  private void amend(PrewriteMutation mutation) throws CommandAbortException {
    CommittedWrite newest = reader.newestWrite(mutation.key(), Timestamps.MAX);
    boolean unchanged =
        mutation.guard().expectedForUpdateTs() == 0
            && (newest == null || Timestamps.isAfter(prewrite.startTs(), newest.commitTs()));
    if (!unchanged) {
      throw lockMissing(mutation.key(), TxnError.MissingLock.CHANGED);
    }
  }

  private CommandAbortException lockMissing(Bytes key, TxnError.MissingLock reason) {
    return new CommandAbortException(
        new TxnError.PessimisticLockNotFound(prewrite.startTs(), key, reason));
  }

  /**
   * Checks that the key has no commit after the start timestamp and no rollback of this transaction
   * (rule 29). Newer rollbacks of other transactions are skipped, because they changed no data. One
   * of them may have collapsed an unprotected rollback of this transaction, which is safe because
   * the protected rollback on the primary remains. In a pessimistic transaction, a key protected by
   * a lock on another key may have commits up to the time that lock was acquired.
   *
   * @return the newest write record other than a newer rollback, or null
   */
  private CommittedWrite checkForNewerVersion(PrewriteMutation mutation)
      throws CommandAbortException {
    long startTs = prewrite.startTs();
    CommittedWrite newest = null;
    CommittedWrite found = reader.newestWrite(mutation.key(), Timestamps.MAX);
    while (found != null && Timestamps.isAfter(found.commitTs(), startTs)) {
      if (found.write().type() != WriteType.ROLLBACK) {
        checkNewer(mutation, found);
        newest = newest == null ? found : newest;
      }
      found = reader.newestWrite(mutation.key(), found.commitTs() - 1);
    }
    if (found != null
        && found.commitTs() == startTs
        && (found.write().type() == WriteType.ROLLBACK || found.write().overlappedRollback())) {
      throw conflict(mutation.key(), found, TxnError.ConflictReason.SELF_ROLLED_BACK);
    }
    newest = newest == null ? found : newest;
    if (newest != null) {
      checkNotExists(mutation, newest.commitTs());
    }
    return newest;
  }

  private void checkNewer(PrewriteMutation mutation, CommittedWrite newer)
      throws CommandAbortException {
    if (!prewrite.isPessimistic()) {
      throw conflict(mutation.key(), newer, TxnError.ConflictReason.OPTIMISTIC);
    }
    if (mutation.guard().kind() == PessimisticGuard.Kind.DEFERRED) {
      throw conflict(mutation.key(), newer, TxnError.ConflictReason.DEFERRED_CHECK);
    }
    if (Timestamps.isAfter(newer.commitTs(), prewrite.forUpdateTs())) {
      throw lockMissing(mutation.key(), TxnError.MissingLock.GUARDED_KEY_CHANGED);
    }
  }

  private void checkNotExists(PrewriteMutation mutation, long newestTs)
      throws CommandAbortException {
    if (!mutation.operation().mustNotExist()) {
      return;
    }
    // No newer record changes the key, so any GC fence on the record found refers to a version that
    // has been garbage-collected.
    CommittedWrite existing = reader.put(mutation.key(), newestTs, Timestamps.MAX);
    if (existing != null) {
      throw new CommandAbortException(
          new TxnError.AlreadyExists(mutation.key(), existing.write().startTs()));
    }
  }

  private CommandAbortException conflict(
      Bytes key, CommittedWrite with, TxnError.ConflictReason reason) {
    return new CommandAbortException(
        new TxnError.WriteConflict(
            prewrite.startTs(),
            with.write().startTs(),
            with.commitTs(),
            key,
            prewrite.primary(),
            reason));
  }

  private void checkAssertion(PrewriteMutation mutation, CommittedWrite newest, boolean loaded)
      throws CommandAbortException {
    Prewrite.Assertion assertion = mutation.assertion();
    if (assertion == Prewrite.Assertion.NONE
        || prewrite.assertionLevel() == Prewrite.AssertionLevel.OFF
        || (!loaded && prewrite.assertionLevel() != Prewrite.AssertionLevel.STRICT)) {
      return;
    }
    long at = newest == null ? Timestamps.MAX : newest.commitTs();
    CommittedWrite existing =
        loaded && newest == null ? null : reader.put(mutation.key(), at, Timestamps.MAX);
    boolean exists = existing != null;
    if (exists == (assertion == Prewrite.Assertion.EXISTS)) {
      return;
    }
    if (!loaded && !prewrite.isPessimistic()) {
      // The assertion may have failed because of a write conflict, whose check the client skipped.
      // If so, report the conflict instead.
      checkForNewerVersion(mutation);
    }
    throw new CommandAbortException(
        new TxnError.AssertionFailed(
            prewrite.startTs(),
            mutation.key(),
            assertion,
            exists ? existing.write().startTs() : 0,
            exists ? existing.commitTs() : 0));
  }

  private void writeLock(PrewriteMutation mutation, Lock held) {
    Bytes value = mutation.value();
    boolean inline = value != null && value.length() <= Lock.SHORT_VALUE_BYTES_MAX;
    if (value != null && !inline) {
      changes.putValue(mutation.key(), prewrite.startTs(), value);
    }
    LockType type =
        switch (mutation.operation()) {
          case PUT, INSERT -> LockType.PUT;
          case DELETE -> LockType.DELETE;
          case LOCK -> LockType.LOCK;
          case CHECK_NOT_EXISTS ->
              throw new IllegalStateException("CHECK_NOT_EXISTS does not take a lock");
        };
    locks.lock(changes, mutation.key(), type, inline ? value : null, held);
  }
}
