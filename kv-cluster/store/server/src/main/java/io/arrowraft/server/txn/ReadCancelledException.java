package io.arrowraft.server.txn;

/** Thrown when a read stops because its caller cancelled it or timed out. */
public final class ReadCancelledException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ReadCancelledException() {
    super("The read was cancelled or timed out while it was running.", null, false, false);
  }
}
