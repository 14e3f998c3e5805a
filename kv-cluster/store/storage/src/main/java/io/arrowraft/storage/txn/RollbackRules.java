package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.runtime.Invariant;
import io.arrowraft.storage.mvcc.CommitRecord;
import io.arrowraft.storage.mvcc.CommittedWrite;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.mvcc.Write;
import io.arrowraft.storage.mvcc.WriteType;

/**
 * Implements the rollback of a single key.
 *
 * <p>A rollback writes a record, so that a delayed prewrite cannot lock the key again. Rollback
 * records on secondary keys are collapsed: only the newest is kept, because the protected record on
 * the primary determines the outcome (rule 33).
 */
final class RollbackRules {
  private final MvccReader reader;
  private final ModificationBuffer changes;

  RollbackRules(MvccReader reader, ModificationBuffer changes) {
    this.reader = reader;
    this.changes = changes;
  }

  /**
   * Rolls back one key, whether or not the transaction has locked it.
   *
   * @param currentTs if nonzero, a lock that has not expired at this timestamp is kept and reported
   * @param protect whether the record must survive later rollbacks
   */
  void cleanUp(Bytes key, long startTs, long currentTs, boolean protect)
      throws CommandAbortException {
    Lock lock = reader.lock(key);
    if (lock != null && lock.startTs() == startTs) {
      if (currentTs != 0 && !lock.isExpiredAt(currentTs)) {
        throw new CommandAbortException(new TxnError.KeyLocked(new LockedKey(key, lock)));
      }
      rollBackLock(key, lock, !protect);
      return;
    }
    CommitRecord record = reader.commitRecord(key, startTs);
    if (record instanceof CommitRecord.Found found) {
      if (!found.isRollback()) {
        throw new CommandAbortException(
            new TxnError.Committed(startTs, found.record().commitTs(), key));
      }
      return;
    }
    if (!(record instanceof CommitRecord.OverlappedRollback)) {
      recordMissing(key, startTs, lock, record, protect);
    }
  }

  /** Removes a lock and its long value, and writes a rollback record. */
  void rollBackLock(Bytes key, Lock lock, boolean collapse) {
    CommitRecord record = reader.commitRecord(key, lock.startTs());
    if (record instanceof CommitRecord.Found found) {
      Invariant.check(
          found.isRollback(),
          "a key is both locked and committed by one transaction",
          "key",
          key,
          "startTs",
          lock.startTs(),
          "commitTs",
          found.record().commitTs());
    } else if (!(record instanceof CommitRecord.OverlappedRollback)) {
      if (lock.type() == LockType.PUT && lock.shortValue() == null) {
        changes.deleteValue(key, lock.startTs());
      }
      boolean protect = key.equals(lock.primary()) || lock.generation() > 0;
      putRollback(key, lock.startTs(), record, protect);
      if (collapse) {
        collapsePrevious(key, lock.startTs());
      }
    }
    changes.unlock(key);
  }

  /**
   * Writes a rollback record on a key that the transaction has not locked.
   *
   * @param otherLock another transaction's lock on the key, or null
   * @param record the result of the commit record lookup: none, or an overlapping write
   */
  void recordMissing(
      Bytes key, long startTs, Lock otherLock, CommitRecord record, boolean protect) {
    if (!protect) {
      collapsePrevious(key, startTs);
    }
    if (otherLock != null && record instanceof CommitRecord.None) {
      markOnLock(key, startTs, otherLock, protect);
    }
    putRollback(key, startTs, record, protect);
  }

  /**
   * Records a rollback in another transaction's async-commit lock on the same key. That
   * transaction's commit timestamp may equal the rolled-back start timestamp, and its commit record
   * would otherwise overwrite the rollback record (the reverse case of rule 34).
   */
  private void markOnLock(Bytes key, long startTs, Lock otherLock, boolean protect) {
    if (protect
        && otherLock.asyncCommit()
        && !Timestamps.isAfter(otherLock.minCommitTs(), startTs)) {
      changes.putLock(key, otherLock.withRollback(startTs));
    }
  }

  private void putRollback(Bytes key, long startTs, CommitRecord record, boolean protect) {
    if (record instanceof CommitRecord.OverlappedWrite overlapped) {
      if (protect) {
        changes.putWrite(
            key,
            startTs,
            overlapped.record().write().withOverlappedRollback(overlapped.nextChangeTs()));
      }
      return;
    }
    changes.putWrite(key, startTs, Write.rollback(startTs, protect));
  }

  private void collapsePrevious(Bytes key, long startTs) {
    CommittedWrite previous = reader.newestWrite(key, startTs);
    if (previous != null
        && previous.write().type() == WriteType.ROLLBACK
        && !previous.write().isProtectedRollback()) {
      changes.deleteWrite(key, previous.commitTs());
    }
  }
}
