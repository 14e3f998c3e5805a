package io.arrowraft.raft.core;

/**
 * Thrown for a message that a correct peer cannot have sent. The message is rejected before it
 * changes any state. The fault is in the sender, and this node remains usable.
 */
public final class InvalidRaftMessageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  InvalidRaftMessageException(String message) {
    super(message);
  }
}
