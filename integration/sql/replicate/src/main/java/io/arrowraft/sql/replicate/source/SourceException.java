package io.arrowraft.sql.replicate.source;

import java.sql.SQLException;

/** A request to the source has failed, and may succeed on a new connection. */
public final class SourceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public SourceException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Returns the server's error number, or 0 if there is none. */
  public int errorNumber() {
    return getCause() instanceof SQLException error ? error.getErrorCode() : 0;
  }
}
