package io.arrowraft.runtime.security;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;

/**
 * What a request does to one key or range of keys. Keys are unencoded.
 *
 * @param end the exclusive end of the range that starts at {@code key}; empty if it has none
 * @param value the value of a transactional write to the catalog; otherwise empty
 */
public record KeyAccess(Kind kind, Bytes key, Bytes end, Bytes value) {
  /** The operations that grants distinguish. */
  public enum Kind {
    READ,
    /** Reads the values that the user's own transaction has flushed. */
    READ_FLUSHED,
    /** Lists locks. The store omits those whose keys the user may not read. */
    LIST_LOCKS,
    /** Checks the status of a transaction on a key, which shows whether the key was written. */
    CHECK_STATUS,
    /** Splits a region at a key, after which the region sizes show how many keys precede it. */
    SPLIT,
    /** Writes a key, and fails if it exists. */
    INSERT,
    /** Writes a key, in a request that the store can restrict to keys that do not exist. */
    PUT,
    /** Writes a key whether or not it exists. */
    OVERWRITE,
    DELETE,
    /** Locks a key without changing it, or renews, commits or rolls back its lock. */
    LOCK,
    /** Exposes no data, so every user may do it. */
    NONE,
    /** Cannot be confined to tables, so only a user with the ADMIN privilege may do it. */
    UNCONFINED
  }

  public static KeyAccess of(Kind kind, Bytes key) {
    return new KeyAccess(kind, key, key.next(), Bytes.EMPTY);
  }

  public static KeyAccess of(Kind kind, Bytes start, Bytes end) {
    return new KeyAccess(kind, start, end, Bytes.EMPTY);
  }

  /** Returns an access that belongs to no table, such as one to raw keys. */
  public static KeyAccess outsideTables(Kind kind) {
    return of(kind, Bytes.EMPTY);
  }

  public boolean overlaps(KeyRange range) {
    return key.compareTo(range.end()) < 0 && (end.isEmpty() || end.compareTo(range.start()) > 0);
  }

  /** Returns whether all accessed keys are in a range that has an end. */
  public boolean isWithin(KeyRange range) {
    return range.contains(key) && !end.isEmpty() && end.compareTo(range.end()) <= 0;
  }
}
