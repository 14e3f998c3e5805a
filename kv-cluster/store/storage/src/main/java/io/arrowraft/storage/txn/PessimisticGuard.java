package io.arrowraft.storage.txn;

import java.util.Objects;

/**
 * Describes how a pessimistic transaction protected a key before prewriting it.
 *
 * @param expectedForUpdateTs the for-update timestamp that the lock must have, or 0 for any. Set
 *     for a lock acquired despite a newer version: a different timestamp means that the lock was
 *     lost and reacquired by a delayed duplicate request
 */
public record PessimisticGuard(Kind kind, long expectedForUpdateTs) {
  /** The type of protection. */
  public enum Kind {
    /** The key was not locked; a lock on another key protects it. */
    OTHER_KEY,
    /** The key was locked, and the lock must still exist. */
    LOCK,
    /** The key was not locked; prewrite checks it as in an optimistic transaction. */
    DEFERRED
  }

  /** A key that was not locked. Applies to all keys of an optimistic transaction. */
  public static final PessimisticGuard NONE = new PessimisticGuard(Kind.OTHER_KEY, 0);

  /** A key whose pessimistic lock must exist. */
  public static final PessimisticGuard LOCK = new PessimisticGuard(Kind.LOCK, 0);

  /** A key whose conflict check is deferred to prewrite. */
  public static final PessimisticGuard DEFERRED = new PessimisticGuard(Kind.DEFERRED, 0);

  public PessimisticGuard {
    Objects.requireNonNull(kind, "kind");
    if (expectedForUpdateTs != 0 && kind != Kind.LOCK) {
      throw new IllegalArgumentException(
          "expectedForUpdateTs must be 0 for a guard of kind " + kind);
    }
  }

  /** Returns a copy that requires a lock with exactly this for-update timestamp. */
  public PessimisticGuard takenAt(long forUpdateTs) {
    return new PessimisticGuard(kind, forUpdateTs);
  }
}
