package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.List;
import java.util.Objects;

/**
 * Keeps a long-running transaction alive by extending the TTL of its primary lock. Returns the
 * resulting TTL in milliseconds, which never decreases.
 *
 * @param minCommitTs raises the lock's minimum commit timestamp, so that readers below it need not
 *     wait; 0 to leave it unchanged
 */
public record TxnHeartBeat(Bytes primaryKey, long startTs, long adviseTtlMillis, long minCommitTs)
    implements Command<Long> {
  public TxnHeartBeat {
    Objects.requireNonNull(primaryKey, "primaryKey");
  }

  @Override
  public List<Bytes> latchKeys() {
    return List.of(primaryKey);
  }

  @Override
  public CommandOutcome<Long> evaluate(MvccReader reader) {
    Lock lock = reader.lock(primaryKey);
    if (lock == null || lock.startTs() != startTs) {
      return CommandOutcome.failure(List.of(new TxnError.TxnNotFound(startTs, primaryKey)), 0);
    }
    long ttl = Lock.longerTtl(lock.ttlMillis(), adviseTtlMillis);
    long newMinCommitTs = Timestamps.max(lock.minCommitTs(), minCommitTs);
    ModificationBuffer changes = new ModificationBuffer();
    if (ttl != lock.ttlMillis() || newMinCommitTs != lock.minCommitTs()) {
      changes.putLock(primaryKey, lock.withTtlMillis(ttl).withMinCommitTs(newMinCommitTs));
    }
    return CommandOutcome.success(ttl, changes, 0);
  }
}
