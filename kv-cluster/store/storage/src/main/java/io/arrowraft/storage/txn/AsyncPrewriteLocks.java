package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.mvcc.CommittedWrite;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.mvcc.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * The prewrite strategy for async and one-phase commit, in which the store chooses the commit
 * timestamp. Async commit writes locks that carry the minimum commit timestamp; one-phase commit
 * writes commit records directly. The timestamp is greater than that of every read so far and of
 * every record of the key, so the commit cannot overwrite a rollback.
 */
final class AsyncPrewriteLocks implements PrewriteLocks {
  private record Committing(Bytes key, Lock lock, boolean held) {}

  private final Prewrite prewrite;
  private final CommitMode mode;
  private final MvccReader reader;
  private final CommandMemoryLocks memoryLocks;
  private final List<Committing> committing = new ArrayList<>();
  private long minCommitTs;

  AsyncPrewriteLocks(
      Prewrite prewrite, CommitMode mode, MvccReader reader, CommandMemoryLocks memoryLocks) {
    this.prewrite = prewrite;
    this.mode = mode;
    this.reader = reader;
    this.memoryLocks = memoryLocks;
  }

  @Override
  public void locked(Lock own) {
    if (mode.onePhase() || !own.asyncCommit()) {
      throw new CommitFallbackException(
          "the key already has a lock from an attempt that used another commit protocol");
    }
    minCommitTs = Timestamps.max(minCommitTs, own.minCommitTs());
  }

  @Override
  public void checked() {
    minCommitTs = Timestamps.max(minCommitTs, prewrite.startTs() + 1);
  }

  @Override
  public void lock(ModificationBuffer changes, Bytes key, LockType type, Bytes inline, Lock held) {
    CommittedWrite newest = reader.newestWrite(key, Timestamps.MAX);
    long newestTs = newest == null ? 0 : newest.commitTs();
    Lock built =
        memoryLocks.hold(
            key, readTs -> buildLock(key, type, inline, held, Timestamps.max(readTs, newestTs)));
    minCommitTs = Timestamps.max(minCommitTs, built.minCommitTs());
    if (mode.onePhase()) {
      committing.add(new Committing(key, built, held != null));
    } else {
      changes.putLock(key, built);
    }
  }

  private Lock buildLock(Bytes key, LockType type, Bytes inline, Lock held, long after) {
    Lock lock = TwoPhaseLocks.of(prewrite, type, inline, held);
    long known = Timestamps.max(prewrite.startTs(), lock.forUpdateTs());
    long minimumTs = Timestamps.max(Timestamps.max(after, known) + 1, lock.minCommitTs());
    if (after == Timestamps.MAX
        || (mode.maxCommitTs() != 0 && Timestamps.isAfter(minimumTs, mode.maxCommitTs()))) {
      throw new CommitFallbackException("the commit timestamp would exceed max_commit_ts");
    }
    List<Bytes> secondaries = key.equals(prewrite.primary()) ? mode.secondaries() : List.of();
    return lock.withAsyncCommit(minimumTs, secondaries);
  }

  @Override
  public Prewrite.Result finish(ModificationBuffer changes) {
    if (!mode.onePhase()) {
      return new Prewrite.Result(minCommitTs, 0);
    }
    for (Committing each : committing) {
      changes.putWrite(each.key(), minCommitTs, Write.committing(each.lock(), false));
      if (each.held()) {
        changes.unlock(each.key());
      }
    }
    return new Prewrite.Result(0, minCommitTs);
  }

  @Override
  public Prewrite.Result committedBefore(long commitTs) {
    return mode.onePhase() ? new Prewrite.Result(0, commitTs) : new Prewrite.Result(commitTs, 0);
  }
}
