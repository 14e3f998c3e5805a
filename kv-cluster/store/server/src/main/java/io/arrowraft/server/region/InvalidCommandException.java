package io.arrowraft.server.region;

/**
 * Signals that a Raft command is invalid because of its content. The command had no effect and a
 * retry fails in the same way, so clients must never receive this as a region error.
 */
public final class InvalidCommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InvalidCommandException(String message) {
    super(message);
  }

  public InvalidCommandException(String message, Throwable cause) {
    super(message, cause);
  }
}
