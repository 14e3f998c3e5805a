package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.List;
import java.util.Objects;

/**
 * Rolls back one key of an abandoned transaction, usually its primary, and writes a protected
 * rollback record.
 *
 * @param currentTs a lock that has not expired at this timestamp is kept and reported; 0 to roll
 *     back regardless of expiry
 */
public record Cleanup(Bytes key, long startTs, long currentTs) implements Command<Done> {
  public Cleanup {
    Objects.requireNonNull(key, "key");
  }

  @Override
  public List<Bytes> latchKeys() {
    return List.of(key);
  }

  @Override
  public CommandOutcome<Done> evaluate(MvccReader reader) {
    ModificationBuffer changes = new ModificationBuffer();
    try {
      new RollbackRules(reader, changes).cleanUp(key, startTs, currentTs, true);
      return CommandOutcome.success(Done.DONE, changes, 0);
    } catch (CommandAbortException abort) {
      return CommandOutcome.failure(List.of(abort.error()), 0);
    }
  }
}
