package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.List;

/**
 * Releases pessimistic locks without ending the transaction, for example before a statement is
 * retried. Writes no rollback record, because the keys may be locked again.
 *
 * @param forUpdateTs locks with a later for-update timestamp belong to a newer attempt and are kept
 */
public record PessimisticRollback(List<Bytes> keys, long startTs, long forUpdateTs)
    implements Command<Done> {
  public PessimisticRollback {
    keys = List.copyOf(keys);
  }

  @Override
  public List<Bytes> latchKeys() {
    return LatchKeys.of(keys);
  }

  @Override
  public CommandOutcome<Done> evaluate(MvccReader reader) {
    ModificationBuffer changes = new ModificationBuffer();
    for (Bytes key : latchKeys()) {
      Lock lock = reader.lock(key);
      if (lock != null
          && lock.isPessimistic()
          && lock.startTs() == startTs
          && !Timestamps.isAfter(lock.forUpdateTs(), forUpdateTs)) {
        changes.unlock(key);
      }
    }
    return CommandOutcome.success(Done.DONE, changes, 0);
  }
}
