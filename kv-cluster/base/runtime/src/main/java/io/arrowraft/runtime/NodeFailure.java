package io.arrowraft.runtime;

/**
 * Distinguishes fatal failures, after which the node must stop because its on-disk state may be
 * inconsistent, from failures that affect only one request, message, stream or replica. An
 * exception is fatal only if it declares so through this interface. Failures that input from a peer
 * or a client can trigger must never be fatal.
 */
public interface NodeFailure {
  /** Returns whether the node must stop. */
  boolean isFatal();

  /**
   * Returns whether {@code failure} must stop the node. JVM errors such as running out of memory
   * are fatal because they affect all tasks. A stack overflow is not, because it affects only one
   * task.
   */
  static boolean isFatal(Throwable failure) {
    Throwable cause = Async.cause(failure);
    return cause instanceof NodeFailure known
        ? known.isFatal()
        : cause instanceof Error && !(cause instanceof StackOverflowError);
  }
}
