package io.arrowraft.server.grants;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.runtime.LruCache;
import io.arrowraft.runtime.security.GrantAuthority;
import io.arrowraft.runtime.security.GrantAuthority.LockStatus;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.storage.mvcc.ReadView.Verdict;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a read pass a lock only if the lock's own primary key permits it. A reader names the
 * transactions that it has checked by their start timestamps, but any user can write locks with the
 * same timestamp and another primary key. No reader is exempt, because it is the victim.
 *
 * <p>A lock that is not verified yet blocks the read, and its status is checked in the background
 * while the client retries. Thread-safe.
 */
final class VerifiedLocks implements ReadView.Verifier {
  private static final Logger LOG = LoggerFactory.getLogger(VerifiedLocks.class);
  private static final int TRANSACTIONS_MAX = 4_096;

  private record Transaction(Bytes primary, long startTs) {}

  /** The known status of a transaction. Guarded by its own lock. */
  private static final class Known {
    /** The transaction does not commit at or below this timestamp. */
    private long invisibleUpTo;

    /** The commit timestamp; 0 unless the transaction is known to have committed. */
    private long commitTs;

    private boolean checking;

    synchronized boolean confirms(long readTs, Verdict claimed) {
      boolean invisible = !Timestamps.isAfter(readTs, invisibleUpTo);
      return claimed == Verdict.IGNORE ? invisible : commitTs != 0 && !invisible;
    }

    synchronized boolean beginCheck() {
      boolean begins = !checking && commitTs == 0;
      checking |= begins;
      return begins;
    }

    synchronized void endCheck() {
      checking = false;
    }

    synchronized void learn(LockStatus status, long callerTs) {
      commitTs = status.commitTs();
      invisibleUpTo =
          switch (status.state()) {
            case COMMITTED -> commitTs - 1;
            case ROLLED_BACK -> Timestamps.MAX;
            case PUSHED -> Timestamps.max(invisibleUpTo, callerTs);
            case ALIVE, ABANDONED -> invisibleUpTo;
          };
    }
  }

  private final GrantAuthority authority;

  /** Guarded by this. */
  private final LruCache<Transaction, Known> transactions = LruCache.ofEntries(TRANSACTIONS_MAX);

  VerifiedLocks(GrantAuthority authority) {
    this.authority = authority;
  }

  @Override
  public boolean confirms(Lock lock, long readTs, Verdict claimed) {
    if (readTs == Timestamps.MAX && claimed == Verdict.IGNORE) {
      // A read of the latest data has no snapshot, so no transaction can be pushed past it.
      return true;
    }
    Known known = known(new Transaction(lock.primary(), lock.startTs()));
    if (known.confirms(readTs, claimed)) {
      return true;
    }
    if (known.beginCheck()) {
      long callerTs = claimed == Verdict.IGNORE ? readTs : 0;
      authority
          .status(lock.primary(), lock.startTs(), callerTs)
          .thenAccept(status -> known.learn(status, callerTs))
          .whenComplete(
              (done, failure) -> {
                known.endCheck();
                if (failure != null) {
                  LOG.debug("Failed to verify a lock: startTs={}", lock.startTs(), failure);
                }
              });
    }
    return false;
  }

  private synchronized Known known(Transaction transaction) {
    return transactions.computeIfAbsent(transaction, any -> new Known());
  }
}
