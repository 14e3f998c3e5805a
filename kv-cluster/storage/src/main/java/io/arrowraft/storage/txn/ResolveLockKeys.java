package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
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
    return commitTs == 0
        ? new Rollback(keys, startTs).evaluate(reader)
        : new Commit(keys, startTs, commitTs).evaluateWhole(reader);
  }
}
