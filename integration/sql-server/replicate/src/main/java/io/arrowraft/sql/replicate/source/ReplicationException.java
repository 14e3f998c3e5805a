package io.arrowraft.sql.replicate.source;

/** A failure that a retry cannot overcome. The message says what to do. */
public final class ReplicationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ReplicationException(String format, Object... arguments) {
    super(format.formatted(arguments));
  }
}
