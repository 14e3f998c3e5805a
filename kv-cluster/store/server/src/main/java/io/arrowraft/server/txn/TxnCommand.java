package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.server.flow.SpaceClass;
import io.arrowraft.server.region.QueryKind;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.txn.AcquirePessimisticLocks;
import io.arrowraft.storage.txn.Cleanup;
import io.arrowraft.storage.txn.Command;
import io.arrowraft.storage.txn.CommandOutcome;
import io.arrowraft.storage.txn.Commit;
import io.arrowraft.storage.txn.Flush;
import io.arrowraft.storage.txn.LockOwner;
import io.arrowraft.storage.txn.Modification;
import io.arrowraft.storage.txn.PessimisticRollback;
import io.arrowraft.storage.txn.Prewrite;
import io.arrowraft.storage.txn.Rollback;
import io.arrowraft.storage.txn.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Adapts a transaction command to the write scheduler.
 *
 * @param owner empty if the store does not enforce grants
 * @param memoryLocks records the timestamps at which the command reads, while its latches are held
 * @param lockTable receives new pessimistic locks. Any other change of a lock replicates it
 * @param unlocked receives the keys that the command has unlocked
 */
record TxnCommand<V>(
    Command<V> command,
    Optional<LockOwner> owner,
    long byteSize,
    MemoryLocks memoryLocks,
    PessimisticLockTable lockTable,
    Consumer<List<Bytes>> unlocked)
    implements WriteCommand<TxnResult<V>> {
  TxnCommand {
    Objects.requireNonNull(command, "command");
    Objects.requireNonNull(memoryLocks, "memoryLocks");
  }

  @Override
  public Optional<QueryKind> kind() {
    if (command instanceof Prewrite || command instanceof Flush) {
      return Optional.of(QueryKind.PREWRITE);
    }
    if (command instanceof Commit) {
      return Optional.of(QueryKind.COMMIT);
    }
    if (command instanceof AcquirePessimisticLocks) {
      return Optional.of(QueryKind.ACQUIRE_PESSIMISTIC_LOCK);
    }
    return command instanceof Rollback
            || command instanceof Cleanup
            || command instanceof PessimisticRollback
        ? Optional.of(QueryKind.ROLLBACK)
        : Optional.empty();
  }

  @Override
  public List<Bytes> latchKeys() {
    return command.latchKeys();
  }

  /**
   * Returns true for prewrites and flushes, the only commands that carry values. The other commands
   * are small, and most of them finish a transaction.
   */
  @Override
  public boolean addsData() {
    return command instanceof Prewrite || command instanceof Flush;
  }

  @Override
  public SpaceClass spaceClass() {
    return SpaceClass.of(
        (command instanceof Flush flush ? flush.prewrite() : (Prewrite) command).mutations());
  }

  @Override
  public WriteOutcome<TxnResult<V>> evaluate(RegionSnapshot snapshot) {
    RegionBounds bounds = RegionBounds.of(snapshot.region());
    for (Bytes key : command.latchKeys()) {
      bounds.requireContains(Memcomparable.encode(key));
    }
    // A command that takes locks must see the records of earlier rollbacks and conflicts.
    command.lockingStartTs().ifPresent(snapshot::requireWritable);
    HeldLocks held =
        new HeldLocks(
            memoryLocks,
            snapshot.region().getId(),
            snapshot.term(),
            snapshot.region().getRegionEpoch().getVersion());
    try (MvccReader reader = lockTable.reader(snapshot)) {
      CommandOutcome<V> outcome =
          owner.isEmpty()
              ? command.evaluate(reader, held)
              : owner.get().evaluate(command, reader, held);
      memoryLocks.observeRead(outcome.observedTs());
      List<Modification> changes = outcome.modifications();
      boolean inMemory = !reader.foundStoredLock();
      if (inMemory
          && command instanceof AcquirePessimisticLocks
          && lockTable.add(snapshot.region().getId(), locksOf(changes))) {
        return WriteOutcome.unchanged(outcome.result());
      }
      List<Bytes> replaced =
          changes.stream()
              .filter(this::replacesLockInMemory)
              .map(change -> Bytes.wrap(change.key()))
              .toList();
      List<Modification> replicated =
          inMemory && !replaced.isEmpty()
              ? changes.stream()
                  .filter(
                      change ->
                          !(change instanceof Modification.Delete && replacesLockInMemory(change)))
                  .toList()
              : changes;
      List<Bytes> gone = unlockedBy(changes);
      return new WriteOutcome<>(
          outcome.result(),
          Modification.batchOf(replicated).operations(),
          applied -> {
            if (applied) {
              replaced.forEach(lockTable::remove);
            }
            held.release();
            unlocked.accept(gone);
          });
    } catch (RuntimeException failure) {
      held.release();
      throw failure;
    }
  }

  private boolean replacesLockInMemory(Modification change) {
    return change.family() == ColumnFamily.LOCK && lockTable.contains(Bytes.wrap(change.key()));
  }

  /** Returns the locks that a lock request writes, which are its only changes. */
  private static Map<Bytes, Lock> locksOf(List<Modification> changes) {
    Map<Bytes, Lock> locks = new TreeMap<>();
    for (Modification change : changes) {
      locks.put(Bytes.wrap(change.key()), Lock.decode(((Modification.Put) change).value()));
    }
    return locks;
  }

  private static List<Bytes> unlockedBy(List<Modification> modifications) {
    List<Bytes> keys = new ArrayList<>();
    for (Modification modification : modifications) {
      if (modification instanceof Modification.Delete delete
          && delete.family() == ColumnFamily.LOCK) {
        keys.add(MvccKeys.decode(delete.key()));
      }
    }
    return keys;
  }
}
