package io.arrowraft.table.error;

/**
 * Thrown when a value is invalid for its column: it has the wrong type, is out of range, or is NULL
 * in a non-nullable column.
 */
public final class ValueException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /** The causes that callers distinguish. */
  public enum Reason {
    NULL_NOT_ALLOWED,
    OUT_OF_RANGE,
    TOO_LONG,
    CHECK_VIOLATED,
    OTHER
  }

  private final Reason reason;

  public ValueException(String message) {
    this(Reason.OTHER, message);
  }

  public ValueException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public ValueException(String message, Throwable cause) {
    super(message, cause);
    this.reason = Reason.OTHER;
  }

  public Reason reason() {
    return reason;
  }
}
