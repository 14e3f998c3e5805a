package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;

/**
 * The prewrite strategy for two-phase commit.
 *
 * @param floor the {@link Lock#commitFloor} of new locks
 */
record TwoPhaseLocks(Prewrite prewrite, long floor) implements PrewriteLocks {
  @Override
  public void locked(Lock own) {
    // Keep the existing lock, whichever protocol the first attempt used.
  }

  @Override
  public void checked() {
    // Nothing to record.
  }

  @Override
  public void lock(ModificationBuffer changes, Bytes key, LockType type, Bytes inline, Lock held) {
    changes.putLock(key, of(prewrite, type, inline, held).withCommitFloor(floor));
  }

  /**
   * Builds the prewrite lock. Keeps the TTL and timestamps of the held lock if they are higher,
   * since heartbeats and readers may have raised them.
   */
  static Lock of(Prewrite prewrite, LockType type, Bytes inline, Lock held) {
    long ttl = prewrite.lockTtlMillis();
    long minCommitTs = prewrite.minCommitTs();
    long forUpdateTs = prewrite.forUpdateTs();
    if (held != null) {
      ttl = Lock.longerTtl(ttl, held.ttlMillis());
      minCommitTs = Timestamps.max(minCommitTs, held.minCommitTs());
      forUpdateTs = Timestamps.max(forUpdateTs, held.forUpdateTs());
    }
    return Lock.twoPhase(
            type,
            prewrite.primary(),
            prewrite.startTs(),
            ttl,
            inline,
            prewrite.txnSize(),
            minCommitTs)
        .withForUpdateTs(forUpdateTs);
  }

  @Override
  public Prewrite.Result finish(ModificationBuffer changes) {
    return Prewrite.Result.TWO_PHASE;
  }

  @Override
  public Prewrite.Result committedBefore(long commitTs) {
    return Prewrite.Result.TWO_PHASE;
  }
}
