package io.arrowraft.pd.state;

/**
 * Thrown when this member cannot currently execute a command. A command that was already proposed
 * may or may not take effect.
 */
public final class NotLeaderException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public NotLeaderException(String message) {
    super(message);
  }
}
