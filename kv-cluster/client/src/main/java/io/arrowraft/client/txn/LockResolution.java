package io.arrowraft.client.txn;

/**
 * Result of resolving the locks that stood in the way.
 *
 * @param passable whose locks are still there and do not stop a read at the caller's timestamp
 * @param alive the owners that must be waited for, described; empty if there is none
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
