package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.mvcc.CommitRecord;
import io.arrowraft.storage.mvcc.CommittedWrite;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.mvcc.Write;
import io.arrowraft.storage.mvcc.WriteType;
import java.util.Optional;

/** Implements the commit of a single key. */
final class CommitRules {
  private CommitRules() {}

  static void checkTimestamps(long startTs, long commitTs) throws CommandAbortException {
    if (!Timestamps.isAfter(commitTs, startTs)) {
      throw new CommandAbortException(new TxnError.InvalidCommitTs(startTs, commitTs));
    }
  }

  /**
   * Commits a key. Returns true if this call committed the primary lock, and thereby the
   * transaction.
   */
  static boolean commit(
      MvccReader reader, ModificationBuffer changes, Bytes key, long startTs, long commitTs)
      throws CommandAbortException {
    Lock lock = reader.lock(key);
    if (lock == null || lock.startTs() != startTs) {
      checkCommitted(reader, key, startTs, commitTs);
      return false;
    }
    commitLock(reader, changes, key, lock, commitTs);
    return key.equals(lock.primary());
  }

  /**
   * Commits a lock of a transaction that is reported to have committed at {@code commitTs}. If that
   * is below the floor of a secondary lock, the client chose the timestamp before it had prewritten
   * all keys. The lock can no longer be rolled back and would block its key forever, so it is
   * committed at a timestamp that no earlier read has covered.
   */
  static void resolveLock(
      MvccReader reader, ModificationBuffer changes, Bytes key, Lock lock, long commitTs)
      throws CommandAbortException {
    if (key.equals(lock.primary()) || !Timestamps.isAfter(lock.commitFloor(), commitTs)) {
      commitLock(reader, changes, key, lock, commitTs);
      return;
    }
    long laterTs = Timestamps.max(lock.earliestCommitTs(), lock.forUpdateTs() + 1);
    // The timestamp may be the start of a transaction that was rolled back on this key (rule 34).
    CommittedWrite found = reader.newestWrite(key, laterTs);
    boolean overlaps = found != null && found.commitTs() == laterTs;
    commitLock(reader, changes, key, overlaps ? lock.withRollback(laterTs) : lock, laterTs);
  }

  private static void commitLock(
      MvccReader reader, ModificationBuffer changes, Bytes key, Lock lock, long commitTs)
      throws CommandAbortException {
    if (Timestamps.isAfter(lock.earliestCommitTs(), commitTs)) {
      throw new CommandAbortException(
          new TxnError.CommitTsExpired(lock.startTs(), commitTs, key, lock.earliestCommitTs()));
    }
    if (!lock.isPessimistic()) {
      checkNoVersionAt(reader, key, lock, commitTs);
      boolean overlaps = lock.rollbackTs().contains(commitTs);
      changes.putWrite(key, commitTs, Write.committing(lock, overlaps));
    }
    // A pessimistic lock that remains at commit time was never prewritten, so it is removed without
    // a write record.
    changes.unlock(key);
  }

  /** Checks the write records for an earlier commit when the lock no longer exists (rule 31). */
  static void checkCommitted(MvccReader reader, Bytes key, long startTs, long commitTs)
      throws CommandAbortException {
    boolean committed =
        reader.commitRecord(key, startTs) instanceof CommitRecord.Found found
            && !found.isRollback();
    if (!committed) {
      throw new CommandAbortException(new TxnError.TxnLockNotFound(key, startTs, commitTs));
    }
  }

  /**
   * Returns the version that the transaction has already committed for the key, if any. Such a key
   * must not be locked again: the lock's value would replace the committed one, which is stored
   * under the same start timestamp, and the lock could never be rolled back.
   *
   * @param newest the newest record that changed the key, or null
   */
  static Optional<CommittedWrite> ownVersion(
      MvccReader reader, Bytes key, long startTs, CommittedWrite newest) {
    if (newest == null || Timestamps.isAfter(startTs, newest.commitTs())) {
      return Optional.empty();
    }
    return reader.commitRecord(key, startTs) instanceof CommitRecord.Found found
            && !found.isRollback()
        ? Optional.of(found.record())
        : Optional.empty();
  }

  /**
   * Rejects a commit that would overwrite an existing version. A pessimistic transaction can lock a
   * key that has versions up to its {@code for_update_ts}, and a commit at the timestamp of such a
   * version would replace it. The check is skipped if the commit timestamp is after {@code
   * for_update_ts}, as it is for correct clients.
   */
  private static void checkNoVersionAt(MvccReader reader, Bytes key, Lock lock, long commitTs)
      throws CommandAbortException {
    if (Timestamps.isAfter(commitTs, lock.forUpdateTs())) {
      return;
    }
    CommittedWrite found = reader.newestWrite(key, commitTs);
    if (found != null
        && found.commitTs() == commitTs
        && found.write().type() != WriteType.ROLLBACK) {
      throw new CommandAbortException(
          new TxnError.CommitTsExpired(lock.startTs(), commitTs, key, lock.forUpdateTs() + 1));
    }
  }
}
