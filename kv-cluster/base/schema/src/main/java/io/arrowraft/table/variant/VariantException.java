package io.arrowraft.table.variant;

/** Thrown for malformed variant bytes, invalid JSON and invalid paths. */
public final class VariantException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public VariantException(String message) {
    super(message);
  }
}
