package io.arrowraft.storage.txn;

import io.arrowraft.storage.mvcc.LockedKey;

/** The status of a transaction, as determined from its primary key by {@link CheckTxnStatus}. */
public sealed interface TxnStatus {
  /** The transaction has committed. Its other locks must be committed at the same timestamp. */
  record Committed(long commitTs) implements TxnStatus {}

  /** The transaction was already rolled back. */
  record RolledBack() implements TxnStatus {}

  /** The check rolled the transaction back because its primary lock had expired. */
  record TtlExpired() implements TxnStatus {}

  /** The check rolled the transaction back because its primary lock did not exist. */
  record LockNotExist() implements TxnStatus {}

  /**
   * The primary lock does not exist. No action was taken, because this is inconclusive when
   * resolving a pessimistic lock.
   */
  record LockNotExistDoNothing() implements TxnStatus {}

  /** The expired pessimistic primary lock was removed. The transaction may continue. */
  record PessimisticallyRolledBack() implements TxnStatus {}

  /**
   * The transaction is still in progress.
   *
   * @param primary the current primary lock
   * @param minCommitTsPushed whether it can only commit after the caller's start timestamp, so that
   *     the caller may ignore its locks
   */
  record Uncommitted(LockedKey primary, boolean minCommitTsPushed) implements TxnStatus {}
}
