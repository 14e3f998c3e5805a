package io.arrowraft.sql.replicate.source;

import java.sql.SQLException;
import java.util.Set;

/** A request to the source has failed, and may succeed on a new connection. */
public final class SourceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public SourceException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Returns whether the server cannot read one table, for lack of privileges or of its files. */
  public boolean isUnreadableTable() {
    return Set.of(1030, 1034, 1142, 1143, 1194, 1712, 1812, 1814, 1877, 1932)
        .contains(errorNumber());
  }

  /** Returns whether a table was dropped, rebuilt or altered after the snapshot that reads it. */
  public boolean isChangedTable() {
    return Set.of(1054, 1146, 1412).contains(errorNumber());
  }

  /** Returns the server's error number, or 0 if there is none. */
  public int errorNumber() {
    return getCause() instanceof SQLException error ? error.getErrorCode() : 0;
  }
}
