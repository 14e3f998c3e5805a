package io.arrowraft.server.txn;

/** Thrown when a read stops because its caller cancelled it or timed out. */
public final class ReadCancelledException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ReadCancelledException() {
    super("the caller gave up while the read ran", null, false, false);
  }
}
