package io.arrowraft.table.variant;

/** Thrown for a well-formed variant that a store cannot convert as Spark would. */
public final class UnsupportedVariantException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UnsupportedVariantException(String message) {
    super(message);
  }
}
