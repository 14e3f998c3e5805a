package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.mvcc.CommitRecord;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.List;
import java.util.Objects;

/**
 * Checks the status of a transaction on its primary key. Rolls the transaction back if it is
 * abandoned, or pushes its minimum commit timestamp past the caller's snapshot.
 *
 * @param lockTs start timestamp of the transaction to check
 * @param callerStartTs start timestamp of the transaction that encountered the lock; 0 for none
 * @param currentTs the timestamp used to check lock expiry
 * @param rollbackIfNotExist whether to roll the transaction back if its primary has neither a lock
 *     nor a record
 * @param forceSyncCommit whether to treat an async commit as a two-phase commit, because it is
 *     known to have fallen back
 * @param resolvingPessimisticLock whether the caller encountered a pessimistic lock, in which case
 *     the transaction may not have started to commit and its primary may still change
 * @param verifyIsPrimary whether to check that the lock names this key as its primary
 */
public record CheckTxnStatus(
    Bytes primaryKey,
    long lockTs,
    long callerStartTs,
    long currentTs,
    boolean rollbackIfNotExist,
    boolean forceSyncCommit,
    boolean resolvingPessimisticLock,
    boolean verifyIsPrimary)
    implements Command<TxnStatus> {

  public CheckTxnStatus {
    Objects.requireNonNull(primaryKey, "primaryKey");
  }

  @Override
  public List<Bytes> latchKeys() {
    return List.of(primaryKey);
  }

  @Override
  public CommandOutcome<TxnStatus> evaluate(MvccReader reader) {
    ModificationBuffer changes = new ModificationBuffer();
    RollbackRules rollbacks = new RollbackRules(reader, changes);
    try {
      Lock lock = reader.lock(primaryKey);
      TxnStatus status =
          lock != null && lock.startTs() == lockTs
              ? locked(reader, changes, rollbacks, lock)
              : unlocked(reader, rollbacks, lock);
      return CommandOutcome.success(status, changes, observedTs());
    } catch (CommandAbortException abort) {
      return CommandOutcome.failure(List.of(abort.error()), observedTs());
    }
  }

  private TxnStatus locked(
      MvccReader reader, ModificationBuffer changes, RollbackRules rollbacks, Lock lock)
      throws CommandAbortException {
    if (verifyIsPrimary && !primaryKey.equals(lock.primary())) {
      return notPrimary(reader, changes, rollbacks, lock);
    }
    if (lock.asyncCommit() && !forceSyncCommit) {
      // An async commit may be committed without a write record on the primary, so the caller must
      // check the secondaries (rule 39).
      return new TxnStatus.Uncommitted(new LockedKey(primaryKey, lock), false);
    }
    if (lock.isPessimistic() && lock.lockedWithConflict()) {
      TxnStatus determined = determined(reader.commitRecord(primaryKey, lockTs));
      if (determined != null) {
        changes.unlock(primaryKey);
        return determined;
      }
    }
    if (lock.isExpiredAt(currentTs)) {
      if (lock.isPessimistic() && resolvingPessimisticLock) {
        // Write no rollback record: the transaction may still be alive and choose another primary
        // (rule 44).
        changes.unlock(primaryKey);
        return new TxnStatus.PessimisticallyRolledBack();
      }
      rollbacks.rollBackLock(primaryKey, lock, true);
      return new TxnStatus.TtlExpired();
    }
    return push(changes, lock);
  }

  /** Pushes the minimum commit timestamp of a live transaction past the caller's snapshot. */
  private TxnStatus push(ModificationBuffer changes, Lock lock) {
    boolean readsLatest = callerStartTs == Timestamps.MAX;
    Lock now = lock;
    if (lock.minCommitTs() != 0
        && !readsLatest
        && !Timestamps.isAfter(lock.minCommitTs(), callerStartTs)) {
      now = lock.withMinCommitTs(Timestamps.max(callerStartTs + 1, currentTs));
      changes.putLock(primaryKey, now);
    }
    boolean pushed =
        readsLatest || (callerStartTs != 0 && Timestamps.isAfter(now.minCommitTs(), callerStartTs));
    return new TxnStatus.Uncommitted(new LockedKey(primaryKey, now), pushed);
  }

  /**
   * Handles a lock on the requested key whose primary is a different key. Such a lock must not
   * determine the transaction's status (rule 46).
   */
  private TxnStatus notPrimary(
      MvccReader reader, ModificationBuffer changes, RollbackRules rollbacks, Lock lock)
      throws CommandAbortException {
    if (resolvingPessimisticLock || !lock.isPessimistic()) {
      throw new CommandAbortException(
          new TxnError.PrimaryMismatch(new LockedKey(primaryKey, lock)));
    }
    // The caller encountered a prewrite lock, so this key is certainly the primary. The pessimistic
    // lock is stale and dates from before the primary changed.
    TxnStatus status = unlocked(reader, rollbacks, null);
    changes.unlock(primaryKey);
    return status;
  }

  private TxnStatus unlocked(MvccReader reader, RollbackRules rollbacks, Lock otherLock)
      throws CommandAbortException {
    CommitRecord record = reader.commitRecord(primaryKey, lockTs);
    TxnStatus determined = determined(record);
    if (determined != null) {
      return determined;
    }
    if (!rollbackIfNotExist) {
      throw new CommandAbortException(new TxnError.TxnNotFound(lockTs, primaryKey));
    }
    if (resolvingPessimisticLock) {
      return new TxnStatus.LockNotExistDoNothing();
    }
    rollbacks.recordMissing(primaryKey, lockTs, otherLock, record, true);
    return new TxnStatus.LockNotExist();
  }

  private static TxnStatus determined(CommitRecord record) {
    if (record instanceof CommitRecord.Found found) {
      return found.isRollback()
          ? new TxnStatus.RolledBack()
          : new TxnStatus.Committed(found.record().commitTs());
    }
    return record instanceof CommitRecord.OverlappedRollback ? new TxnStatus.RolledBack() : null;
  }

  /**
   * Returns the timestamp to record in {@code max_ts}, so that no transaction can commit unnoticed
   * below the caller's snapshot.
   */
  private long observedTs() {
    long observed = lockTs;
    if (currentTs != Timestamps.MAX) {
      observed = Timestamps.max(observed, currentTs);
    }
    if (callerStartTs != Timestamps.MAX) {
      observed = Timestamps.max(observed, callerStartTs);
    }
    return observed;
  }
}
