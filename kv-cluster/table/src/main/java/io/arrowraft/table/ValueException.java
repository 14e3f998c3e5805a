package io.arrowraft.table;

/**
 * Thrown when a value is invalid for its column: it has the wrong type, is out of range, or is NULL
 * in a non-nullable column.
 */
public final class ValueException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public ValueException(String message) {
    super(message);
  }

  public ValueException(String message, Throwable cause) {
    super(message, cause);
  }
}
