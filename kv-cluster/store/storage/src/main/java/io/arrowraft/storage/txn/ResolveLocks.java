package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Commits or rolls back the locks found by {@link ScanLocks}, according to the outcomes of their
 * transactions. Skips keys that an unlisted transaction has locked since the scan.
 *
 * @param commitTsByStartTs each transaction's commit timestamp, or 0 if it was rolled back
 */
public record ResolveLocks(List<Bytes> keys, Map<Long, Long> commitTsByStartTs)
    implements Command<Done> {
  public ResolveLocks {
    keys = List.copyOf(keys);
    // Not Map.copyOf: it probes linearly, so colliding timestamps would take quadratic time.
    commitTsByStartTs = Collections.unmodifiableMap(new TreeMap<>(commitTsByStartTs));
  }

  @Override
  public List<Bytes> latchKeys() {
    return LatchKeys.of(keys);
  }

  @Override
  public CommandOutcome<Done> evaluate(MvccReader reader) {
    ModificationBuffer changes = new ModificationBuffer();
    RollbackRules rollbacks = new RollbackRules(reader, changes);
    try {
      for (Bytes key : latchKeys()) {
        Lock lock = reader.lock(key);
        Long commitTs = lock == null ? null : commitTsByStartTs.get(lock.startTs());
        if (commitTs == null) {
          continue;
        }
        if (commitTs == 0) {
          rollbacks.cleanUp(key, lock.startTs(), 0, false);
        } else {
          CommitRules.checkTimestamps(lock.startTs(), commitTs);
          CommitRules.resolveLock(reader, changes, key, lock, commitTs);
        }
      }
      return CommandOutcome.success(Done.DONE, changes, 0);
    } catch (CommandAbortException abort) {
      return CommandOutcome.failure(List.of(abort.error()), 0);
    }
  }
}
