package io.arrowraft.storage.txn;

/** Aborts an async or one-phase prewrite attempt, so that it can fall back to a slower protocol. */
final class CommitFallbackException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  CommitFallbackException(String why) {
    super(why, null, false, false);
  }
}
