package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.CommitRecord;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks whether the secondary keys of an async-commit transaction are locked. A key that is
 * neither locked nor committed aborts the transaction permanently: a protected rollback prevents a
 * delayed prewrite from locking it.
 */
public record CheckSecondaryLocks(List<Bytes> keys, long startTs)
    implements Command<CheckSecondaryLocks.Found> {

  /**
   * The result of the check.
   *
   * @param locks one lock per key, or empty if any key is not locked
   * @param commitTs the commit timestamp if a key has been committed; 0 otherwise
   */
  public record Found(List<LockedKey> locks, long commitTs) {
    public Found {
      locks = List.copyOf(locks);
    }
  }

  public CheckSecondaryLocks {
    keys = List.copyOf(keys);
  }

  @Override
  public List<Bytes> latchKeys() {
    return LatchKeys.of(keys);
  }

  @Override
  public CommandOutcome<Found> evaluate(MvccReader reader) {
    ModificationBuffer changes = new ModificationBuffer();
    RollbackRules rollbacks = new RollbackRules(reader, changes);
    List<LockedKey> locks = new ArrayList<>();
    long bytes = 0;
    for (Bytes key : keys) {
      Lock lock = reader.lock(key);
      if (lock != null && lock.startTs() == startTs && !lock.isPessimistic()) {
        bytes += lock.keyBytes();
        CommandTooLargeException.check("locks", bytes);
        locks.add(new LockedKey(key, lock));
        continue;
      }
      return CommandOutcome.success(
          new Found(List.of(), missing(reader, changes, rollbacks, key, lock)), changes, startTs);
    }
    return CommandOutcome.success(new Found(locks, 0), changes, startTs);
  }

  /**
   * Resolves a key that has no prewrite lock of the transaction. Returns the commit timestamp, or 0
   * if it is rolled back.
   */
  private long missing(
      MvccReader reader,
      ModificationBuffer changes,
      RollbackRules rollbacks,
      Bytes key,
      Lock lock) {
    Lock other = lock;
    if (lock != null && lock.startTs() == startTs) {
      changes.unlock(key); // pessimistic: never prewritten
      other = null;
    }
    CommitRecord record = reader.commitRecord(key, startTs);
    if (record instanceof CommitRecord.Found found) {
      return found.isRollback() ? 0 : found.record().commitTs();
    }
    if (!(record instanceof CommitRecord.OverlappedRollback)) {
      rollbacks.recordMissing(key, startTs, other, record, true);
    }
    return 0;
  }
}
