package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Determines which versions a read sees and how it treats locks.
 *
 * @param readTs the read timestamp; {@link Timestamps#MAX} for the latest data
 * @param isolation whether locks are honoured
 * @param bypassLocks start timestamps of transactions whose locks can be ignored because they were
 *     rolled back or can only commit after readTs ("resolved locks")
 * @param accessLocks start timestamps of transactions known to have committed at or below readTs,
 *     whose locks are read as committed values ("committed locks")
 * @param verifier decides whether these two sets apply to a lock with one of their timestamps
 */
public record ReadView(
    long readTs,
    Isolation isolation,
    Set<Long> bypassLocks,
    Set<Long> accessLocks,
    Verifier verifier) {
  /** Checks the verdict that a reader claims for all locks with one start timestamp. */
  @FunctionalInterface
  public interface Verifier {
    /** Assumes that a start timestamp identifies a transaction. */
    Verifier NONE = (lock, readTs, claimed) -> true;

    /** Returns whether the verdict is known to hold for the lock. Must not block. */
    boolean confirms(Lock lock, long readTs, Verdict claimed);
  }

  /** The isolation level of a read. */
  public enum Isolation {
    /** Locks block the read, so the result is exactly the state as of the timestamp. */
    SNAPSHOT,
    /**
     * Locks are ignored. The result contains only committed data but is not a consistent snapshot.
     */
    READ_COMMITTED
  }

  /** The effect of a lock on a read of its key. */
  public enum Verdict {
    /** The lock cannot affect the result. */
    IGNORE,
    /** The read returns the lock's value. */
    READ_THROUGH,
    /** The lock must be resolved first. */
    BLOCKED
  }

  public ReadView {
    Objects.requireNonNull(isolation, "isolation");
    bypassLocks = copyOf(bypassLocks);
    accessLocks = copyOf(accessLocks);
  }

  /** Creates a view that does not verify the two sets. */
  public ReadView(long readTs, Isolation isolation, Set<Long> bypassLocks, Set<Long> accessLocks) {
    this(readTs, isolation, bypassLocks, accessLocks, Verifier.NONE);
  }

  /** Returns a snapshot-isolation view with no resolved or committed locks. */
  public static ReadView at(long readTs) {
    return new ReadView(readTs, Isolation.SNAPSHOT, Set.of(), Set.of());
  }

  /**
   * Returns a copy that reads only committed versions. For callers that need commit timestamps,
   * which a value read from a lock does not have.
   */
  public ReadView withoutAccessLocks() {
    return new ReadView(readTs, isolation, bypassLocks, Set.of(), verifier);
  }

  /** Returns the effect of a lock on a read of the user key. */
  public Verdict checkLock(Bytes key, Lock lock) {
    if (isolation == Isolation.READ_COMMITTED
        || Timestamps.isAfter(lock.startTs(), readTs)
        || lock.type() == LockType.LOCK
        || lock.isPessimistic()
        || Timestamps.isAfter(lock.earliestCommitTs(), readTs)
        || (bypassLocks.contains(lock.startTs())
            && verifier.confirms(lock, readTs, Verdict.IGNORE))) {
      return Verdict.IGNORE;
    }
    if (accessLocks.contains(lock.startTs())
        && verifier.confirms(lock, readTs, Verdict.READ_THROUGH)) {
      return Verdict.READ_THROUGH;
    }
    // A read of the latest data can ignore a primary lock, because the transaction has not
    // committed yet. This does not apply to async commit, which can be committed before any write
    // record exists.
    if (readTs == Timestamps.MAX && !lock.asyncCommit() && key.equals(lock.primary())) {
      return Verdict.IGNORE;
    }
    return Verdict.BLOCKED;
  }

  /**
   * Returns an immutable copy of a set of timestamps. Avoids {@link Set#copyOf}, whose linear
   * probing takes quadratic time on timestamps crafted to collide.
   */
  private static Set<Long> copyOf(Set<Long> timestamps) {
    return timestamps.isEmpty() ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(timestamps));
  }
}
