package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.ArrayList;
import java.util.List;

/**
 * Commits keys that a transaction has locked. A lock that still exists can be committed even after
 * its TTL has expired (rule 31).
 *
 * <p>A request may contain as many keys as fit in a message, and their write records, which include
 * short values, may exceed the size of a Raft entry. The result therefore lists the keys that a
 * further command must commit. The primary is never among them, because committing any key commits
 * the transaction.
 */
public record Commit(List<Bytes> keys, long startTs, long commitTs)
    implements Command<List<Bytes>> {
  /**
   * Maximum bytes written by one command: half the maximum size of a Raft entry, to allow for
   * overhead.
   */
  static final long BYTES_MAX = 4 << 20;

  public Commit {
    keys = List.copyOf(keys);
  }

  @Override
  public List<Bytes> latchKeys() {
    return LatchKeys.of(keys);
  }

  @Override
  public CommandOutcome<List<Bytes>> evaluate(MvccReader reader) {
    ModificationBuffer changes = new ModificationBuffer();
    List<Bytes> left = new ArrayList<>();
    try {
      CommitRules.checkTimestamps(startTs, commitTs);
      for (Bytes key : latchKeys()) {
        ModificationBuffer ofKey = new ModificationBuffer();
        boolean decides = CommitRules.commit(reader, ofKey, key, startTs, commitTs);
        if (decides || changes.byteSize() + ofKey.byteSize() <= BYTES_MAX) {
          changes.addAll(ofKey);
        } else {
          left.add(key);
        }
      }
      return CommandOutcome.success(List.copyOf(left), changes, 0);
    } catch (CommandAbortException abort) {
      return CommandOutcome.failure(List.of(abort.error()), 0);
    }
  }
}
