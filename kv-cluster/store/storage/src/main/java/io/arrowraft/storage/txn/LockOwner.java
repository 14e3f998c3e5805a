package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Evaluates the commands of one user on a store that enforces grants. The protocol identifies a
 * transaction only by its start timestamp, which any user can send. Therefore:
 *
 * <ol>
 *   <li>A lock records its user, and only that user can rewrite, renew or commit it.
 *   <li>A restricted user can commit or roll back a secondary lock only with the outcome of its
 *       primary key. That also holds for rolling back the primary lock of an async commit, which
 *       may already be committed.
 * </ol>
 *
 * @param user empty for all callers that grants do not restrict
 * @param confirmed a primary key whose transaction has the outcome that the command requests
 */
public record LockOwner(Bytes user, Optional<Bytes> confirmed) {
  /** Evaluates a command like {@link Command#evaluate(MvccReader, CommandMemoryLocks)}. */
  public <V> CommandOutcome<V> evaluate(
      Command<V> command, MvccReader reader, CommandMemoryLocks memoryLocks) {
    Optional<TxnError> foreign = foreignLock(command, reader);
    if (foreign.isPresent()) {
      return CommandOutcome.failure(List.of(foreign.get()), 0);
    }
    CommandOutcome<V> outcome = command.evaluate(reader, memoryLocks);
    if (user.isEmpty() || outcome.modifications().isEmpty()) {
      return outcome;
    }
    if (command.lockingStartTs().isPresent()) {
      return new CommandOutcome<>(
          outcome.result(),
          outcome.modifications().stream().map(this::owned).toList(),
          outcome.observedTs());
    }
    return unconfirmed(command, reader)
        .map(error -> CommandOutcome.<V>failure(List.of(error), 0))
        .orElse(outcome);
  }

  private Optional<TxnError> foreignLock(Command<?> command, MvccReader reader) {
    if (command.lockingStartTs().isPresent()) {
      return foreignLock(command.latchKeys(), command.lockingStartTs().getAsLong(), reader);
    }
    if (command instanceof Commit commit && !user.isEmpty()) {
      return foreignLock(commit.keys(), commit.startTs(), reader);
    }
    return command instanceof TxnHeartBeat beat && !user.isEmpty()
        ? foreignLock(beat.latchKeys(), beat.startTs(), reader)
        : Optional.empty();
  }

  private Optional<TxnError> foreignLock(List<Bytes> keys, long startTs, MvccReader reader) {
    for (Bytes key : keys) {
      Lock lock = reader.lock(key);
      if (lock != null && lock.startTs() == startTs && !lock.owner().equals(user)) {
        return Optional.of(new TxnError.NotOwner(startTs, key));
      }
    }
    return Optional.empty();
  }

  private Modification owned(Modification change) {
    return change instanceof Modification.Put put && put.family() == ColumnFamily.LOCK
        ? new Modification.Put(
            put.family(), put.key(), Lock.decode(put.value()).withOwner(user).encode())
        : change;
  }

  private Optional<TxnError> unconfirmed(Command<?> command, MvccReader reader) {
    if (command instanceof Commit commit) {
      return unconfirmed(commit.latchKeys(), commit.startTs(), commit.commitTs(), reader);
    }
    if (command instanceof Rollback rollback) {
      return unconfirmed(rollback.latchKeys(), rollback.startTs(), 0, reader);
    }
    return command instanceof Cleanup cleanup
        ? unconfirmed(cleanup.latchKeys(), cleanup.startTs(), 0, reader)
        : Optional.empty();
  }

  /** Finds a prewritten lock whose outcome is neither confirmed nor decided by this command. */
  private Optional<TxnError> unconfirmed(
      List<Bytes> sortedKeys, long startTs, long commitTs, MvccReader reader) {
    Bytes decided = confirmed.orElse(null);
    for (Bytes key : sortedKeys) {
      Lock lock = reader.lock(key);
      if (lock == null
          || lock.startTs() != startTs
          || lock.isPessimistic()
          || lock.primary().equals(decided)) {
        continue;
      }
      decided = lock.primary();
      if (Collections.binarySearch(sortedKeys, decided) < 0
          || !decides(decided, reader.lock(decided), startTs, commitTs)) {
        return Optional.of(new TxnError.Unconfirmed(new LockedKey(key, lock), commitTs));
      }
    }
    return Optional.empty();
  }

  /** Returns whether committing or rolling back a key's lock decides its transaction. */
  private static boolean decides(Bytes key, Lock lock, long startTs, long commitTs) {
    return lock != null
        && lock.startTs() == startTs
        && lock.primary().equals(key)
        && (commitTs == 0 ? !lock.asyncCommit() : !lock.isPessimistic());
  }
}
