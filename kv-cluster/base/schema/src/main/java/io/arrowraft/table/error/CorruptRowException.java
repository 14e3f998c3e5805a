package io.arrowraft.table.error;

/** Thrown when a key or row is malformed or truncated. */
public final class CorruptRowException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CorruptRowException(String message) {
    super(message);
  }
}
