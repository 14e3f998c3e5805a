package io.arrowraft.storage.txn;

/** Aborts an async or one-phase prewrite attempt, so that it can fall back to a slower protocol. */
final class FallBack extends RuntimeException {
  private static final long serialVersionUID = 1L;

  FallBack(String why) {
    super(why, null, false, false);
  }
}
