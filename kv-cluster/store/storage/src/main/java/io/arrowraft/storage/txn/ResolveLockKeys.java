package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.List;

/**
 * Commits or rolls back the given keys of a transaction whose outcome is known.
 *
 * @param commitTs the commit timestamp; 0 if the transaction was rolled back
 */
public record ResolveLockKeys(List<Bytes> keys, long startTs, long commitTs)
    implements Command<Done> {
  public ResolveLockKeys {
    keys = List.copyOf(keys);
  }

  @Override
  public List<Bytes> latchKeys() {
    return LatchKeys.of(keys);
  }

  @Override
  public CommandOutcome<Done> evaluate(MvccReader reader) {
    if (commitTs == 0) {
      return new Rollback(keys, startTs).evaluate(reader);
    }
    ModificationBuffer changes = new ModificationBuffer();
    try {
      CommitRules.checkTimestamps(startTs, commitTs);
      for (Bytes key : latchKeys()) {
        Lock lock = reader.lock(key);
        if (lock != null && lock.startTs() == startTs) {
          CommitRules.resolveLock(reader, changes, key, lock, commitTs);
        } else {
          CommitRules.checkCommitted(reader, key, startTs, commitTs);
        }
      }
      return CommandOutcome.success(Done.DONE, changes, 0);
    } catch (CommandAbortException abort) {
      return CommandOutcome.failure(List.of(abort.error()), 0);
    }
  }
}
