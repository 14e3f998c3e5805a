package io.arrowraft.raft.core;

/**
 * Thrown when a node's state violates the Raft protocol. The node is no longer safe to use and must
 * be stopped.
 */
public final class RaftInvariantViolation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public RaftInvariantViolation(String message) {
    super(message);
  }

  static void check(boolean condition, String message, long first, long second) {
    if (!condition) {
      throw new RaftInvariantViolation(message + ": " + first + ", " + second);
    }
  }
}
