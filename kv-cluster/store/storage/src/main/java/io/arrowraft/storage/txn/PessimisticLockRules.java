package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.mvcc.CommittedWrite;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.mvcc.Write;
import io.arrowraft.storage.mvcc.WriteType;
import java.util.Optional;

/** Implements the acquisition of a pessimistic lock on a single key. */
final class PessimisticLockRules {
  private final AcquirePessimisticLocks request;
  private final MvccReader reader;
  private final ModificationBuffer changes;
  private long observedTs;

  PessimisticLockRules(
      AcquirePessimisticLocks request, MvccReader reader, ModificationBuffer changes) {
    this.request = request;
    this.reader = reader;
    this.changes = changes;
    if (request.reading() != AcquirePessimisticLocks.Reading.NOTHING
        || request.keys().stream().anyMatch(AcquirePessimisticLocks.Key::mustNotExist)) {
      // Checking that a key does not exist also counts as a read (rule 42).
      observedTs = request.forUpdateTs();
    }
  }

  /** Returns the highest timestamp at which the command has read; 0 for none. */
  long observedTs() {
    return observedTs;
  }

  AcquirePessimisticLocks.Acquired lock(AcquirePessimisticLocks.Key key)
      throws CommandAbortException {
    Lock held = reader.lock(key.key());
    if (held != null) {
      return lockAgain(key, held);
    }
    CommittedWrite newest = reader.newestChange(key.key(), request.forUpdateTs());
    checkRolledBack(key.key(), newest);
    long conflictTs = conflictTs(key.key(), newest);
    Optional<CommittedWrite> own =
        CommitRules.ownVersion(reader, key.key(), request.startTs(), newest);
    if (own.isPresent()) {
      throw new CommandAbortException(
          new TxnError.Committed(request.startTs(), own.get().commitTs(), key.key()));
    }
    long readTs = conflictTs == 0 ? request.forUpdateTs() : conflictTs;
    CommittedWrite existing = newest == null ? null : reader.put(key.key(), readTs, Timestamps.MAX);
    if (key.mustNotExist() && existing != null) {
      throw conflictTs != 0
          ? conflict(key.key(), newest)
          : new CommandAbortException(
              new TxnError.AlreadyExists(key.key(), existing.write().startTs()));
    }
    if (!request.onlyIfExists() || existing != null) {
      put(key.key(), readTs, request.lockTtlMillis(), request.minCommitTs(), conflictTs != 0);
    } else if (conflictTs != 0) {
      throw conflict(key.key(), newest);
    }
    return acquired(key.key(), existing, conflictTs);
  }

  /**
   * Handles a key that is already locked: by another transaction, by an earlier attempt of this
   * request, or by another statement of this transaction.
   */
  private AcquirePessimisticLocks.Acquired lockAgain(AcquirePessimisticLocks.Key key, Lock held)
      throws CommandAbortException {
    if (held.startTs() != request.startTs()) {
      throw new CommandAbortException(new TxnError.KeyLocked(new LockedKey(key.key(), held)));
    }
    if (!held.isPessimistic()) {
      throw new CommandAbortException(new TxnError.LockTypeMismatch(request.startTs(), key.key()));
    }
    boolean older = Timestamps.isAfter(held.forUpdateTs(), request.forUpdateTs());
    long conflictTs = request.allowLockWithConflict() && older ? held.forUpdateTs() : 0;
    long readTs = conflictTs == 0 ? request.forUpdateTs() : conflictTs;
    CommittedWrite existing = reader.put(key.key(), readTs);
    if (key.mustNotExist() && existing != null) {
      throw new CommandAbortException(
          new TxnError.AlreadyExists(key.key(), existing.write().startTs()));
    }
    if (!older && held.forUpdateTs() != request.forUpdateTs()) {
      put(
          key.key(),
          request.forUpdateTs(),
          Lock.longerTtl(held.ttlMillis(), request.lockTtlMillis()),
          Timestamps.max(held.minCommitTs(), request.minCommitTs()),
          false);
    }
    return acquired(key.key(), existing, conflictTs);
  }

  /**
   * Rejects the request if the transaction was rolled back on this key, for example as abandoned.
   */
  private void checkRolledBack(Bytes key, CommittedWrite newest) throws CommandAbortException {
    CommittedWrite at = newest;
    if (newest != null && Timestamps.isAfter(newest.commitTs(), request.startTs())) {
      at = reader.newestWrite(key, request.startTs());
    }
    if (at == null || at.commitTs() != request.startTs()) {
      return;
    }
    Write write = at.write();
    if (write.type() == WriteType.ROLLBACK || write.overlappedRollback()) {
      throw new CommandAbortException(
          new TxnError.PessimisticLockRolledBack(request.startTs(), key));
    }
  }

  /**
   * Returns the commit timestamp of a version newer than the statement's read; 0 if there is none.
   */
  private long conflictTs(Bytes key, CommittedWrite newest) throws CommandAbortException {
    if (newest == null || !Timestamps.isAfter(newest.commitTs(), request.forUpdateTs())) {
      return 0;
    }
    if (!request.allowLockWithConflict()) {
      throw conflict(key, newest);
    }
    // This does not count as a read at the commit timestamp, which the placement driver may not
    // have issued yet. The next one-phase commit would then be invisible to its own client.
    return newest.commitTs();
  }

  private CommandAbortException conflict(Bytes key, CommittedWrite with) {
    return new CommandAbortException(
        new TxnError.WriteConflict(
            request.startTs(),
            with.write().startTs(),
            with.commitTs(),
            key,
            request.primary(),
            TxnError.ConflictReason.PESSIMISTIC_RETRY));
  }

  private void put(Bytes key, long forUpdateTs, long ttl, long minCommitTs, boolean conflicting) {
    changes.putLock(
        key,
        Lock.pessimistic(
            request.primary(), request.startTs(), ttl, forUpdateTs, minCommitTs, conflicting));
  }

  private AcquirePessimisticLocks.Acquired acquired(
      Bytes key, CommittedWrite existing, long conflictTs) {
    boolean valueWanted =
        request.reading() == AcquirePessimisticLocks.Reading.VALUE || conflictTs != 0;
    boolean anyWanted =
        valueWanted || request.reading() == AcquirePessimisticLocks.Reading.EXISTENCE;
    return new AcquirePessimisticLocks.Acquired(
        anyWanted && existing != null,
        valueWanted && existing != null ? reader.value(key, existing.write()) : null,
        conflictTs);
  }
}
