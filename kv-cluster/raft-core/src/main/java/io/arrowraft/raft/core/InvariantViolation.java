package io.arrowraft.raft.core;

/**
 * Thrown when a node's state violates the Raft protocol. The node is no longer safe to use and must
 * be stopped.
 */
public final class InvariantViolation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InvariantViolation(String message) {
    super(message);
  }

  static void check(boolean holds, String message, long first, long second) {
    if (!holds) {
      throw new InvariantViolation(message + ": " + first + ", " + second);
    }
  }
}
