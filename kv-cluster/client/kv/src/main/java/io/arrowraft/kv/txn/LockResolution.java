package io.arrowraft.kv.txn;

/**
 * The result of resolving the locks that blocked a request.
 *
 * @param passable transactions whose locks remain but do not block a read at the caller's timestamp
 * @param alive description of the live lock owners that the caller must wait for; empty if there
 *     are none
 */
record LockResolution(PassableLocks passable, String alive) {
  static final LockResolution CLEARED = passing(PassableLocks.NONE);

  static LockResolution passing(PassableLocks passable) {
    return new LockResolution(passable, "");
  }

  static LockResolution waitingFor(String owner) {
    return new LockResolution(PassableLocks.NONE, owner);
  }

  LockResolution and(LockResolution other) {
    String between = mustWait() && other.mustWait() ? "; " : "";
    return new LockResolution(passable.and(other.passable), alive + between + other.alive);
  }

  boolean mustWait() {
    return !alive.isEmpty();
  }
}
