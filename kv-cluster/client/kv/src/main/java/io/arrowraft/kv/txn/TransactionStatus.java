package io.arrowraft.kv.txn;

import io.arrowraft.runtime.security.GrantAuthority.LockStatus;
import io.arrowraft.runtime.security.GrantAuthority.LockStatus.State;
import java.util.OptionalLong;

/** The status of a transaction, as determined from its primary key. */
sealed interface TransactionStatus {
  /** Returns the {@link Final#commitVersion}, or empty if the transaction is undecided. */
  default OptionalLong outcome() {
    return this instanceof Final decided
        ? OptionalLong.of(decided.commitVersion())
        : OptionalLong.empty();
  }

  default LockStatus toLockStatus() {
    if (this instanceof Committed committed) {
      return new LockStatus(State.COMMITTED, committed.commitVersion());
    }
    if (this instanceof Alive alive) {
      return new LockStatus(alive.pushed() ? State.PUSHED : State.ALIVE, 0);
    }
    return new LockStatus(this instanceof RolledBack ? State.ROLLED_BACK : State.ABANDONED, 0);
  }

  /** A status that can no longer change. */
  sealed interface Final extends TransactionStatus {
    /**
     * Returns the commit timestamp, or 0 if the transaction was rolled back, as in the protocol.
     */
    long commitVersion();
  }

  record Committed(long commitVersion) implements Final {}

  record RolledBack() implements Final {
    @Override
    public long commitVersion() {
      return 0;
    }
  }

  /**
   * The primary key is no longer locked, or not yet locked, and was never prewritten. The
   * transaction's pessimistic locks may be released, but its outcome is undecided.
   */
  record Unlocked() implements TransactionStatus {}

  /**
   * The transaction is still running, or its status cannot be determined yet.
   *
   * @param pushed whether it can no longer commit at or before the caller's timestamp
   */
  record Alive(boolean pushed) implements TransactionStatus {}
}
