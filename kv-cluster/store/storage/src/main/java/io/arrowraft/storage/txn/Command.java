package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.List;
import java.util.OptionalLong;

/**
 * A transactional write command, represented as an immutable value.
 *
 * @param <V> the result type on success
 */
public sealed interface Command<V>
    permits Prewrite,
        Flush,
        AcquirePessimisticLocks,
        PessimisticRollback,
        Commit,
        Cleanup,
        Rollback,
        CheckTxnStatus,
        ResolveLocks,
        ResolveLockKeys,
        CheckSecondaryLocks,
        TxnHeartBeat {

  /**
   * Returns the sorted, distinct user keys to latch. The latches are held from before the snapshot
   * is taken until the modifications are applied or have definitely failed (rule 51).
   */
  List<Bytes> latchKeys();

  /** Returns the start timestamp of the transaction if the command takes locks. */
  default OptionalLong lockingStartTs() {
    if (this instanceof Prewrite prewrite) {
      return OptionalLong.of(prewrite.startTs());
    }
    if (this instanceof Flush flush) {
      return OptionalLong.of(flush.prewrite().startTs());
    }
    return this instanceof AcquirePessimisticLocks locks
        ? OptionalLong.of(locks.startTs())
        : OptionalLong.empty();
  }

  /** Computes the command's result and modifications from a snapshot. */
  CommandOutcome<V> evaluate(MvccReader reader);

  /**
   * Like {@link #evaluate(MvccReader)}, but may take in-memory locks that readers see before the
   * modifications are applied.
   */
  default CommandOutcome<V> evaluate(MvccReader reader, CommandMemoryLocks memoryLocks) {
    return evaluate(reader);
  }
}
