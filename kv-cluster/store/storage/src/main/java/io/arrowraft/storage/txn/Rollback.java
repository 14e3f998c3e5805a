package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.List;

/** Rolls back keys of a transaction that its own client has aborted. */
public record Rollback(List<Bytes> keys, long startTs) implements Command<Done> {
  public Rollback {
    keys = List.copyOf(keys);
  }

  @Override
  public List<Bytes> latchKeys() {
    return LatchKeys.of(keys);
  }

  @Override
  public CommandOutcome<Done> evaluate(MvccReader reader) {
    ModificationBuffer changes = new ModificationBuffer();
    RollbackRules rules = new RollbackRules(reader, changes);
    try {
      for (Bytes key : latchKeys()) {
        rules.cleanUp(key, startTs, 0, false);
      }
      return CommandOutcome.success(Done.DONE, changes, 0);
    } catch (CommandAbortException abort) {
      return CommandOutcome.failure(List.of(abort.error()), 0);
    }
  }
}
