package io.arrowraft.pd.state;

/** Thrown when a stored record or a log entry cannot be decoded. The member must not continue. */
public final class CorruptStateException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CorruptStateException(String message) {
    super(message);
  }

  public CorruptStateException(String message, Throwable cause) {
    super(message, cause);
  }
}
