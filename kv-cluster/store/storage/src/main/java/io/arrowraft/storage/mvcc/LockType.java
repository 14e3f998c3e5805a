package io.arrowraft.storage.mvcc;

/** The type of a lock, which determines the effect of committing it. */
public enum LockType {
  PUT('P'),
  DELETE('D'),
  /** Locks a key without changing its value. */
  LOCK('L'),
  /** Held by a pessimistic transaction before its prewrite. */
  PESSIMISTIC('S');

  private final char tag;

  LockType(char tag) {
    this.tag = tag;
  }

  int tag() {
    return tag;
  }

  /** Returns the type with this tag, or null. */
  static LockType ofTag(int tag) {
    return switch (tag) {
      case 'P' -> PUT;
      case 'D' -> DELETE;
      case 'L' -> LOCK;
      case 'S' -> PESSIMISTIC;
      default -> null;
    };
  }
}
