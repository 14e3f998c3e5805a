package io.arrowraft.runtime;

/**
 * Assertions that are always enabled. A violation indicates a bug or corrupt data; see {@link
 * InvariantViolation}.
 */
public final class Invariant {
  private Invariant() {}

  /**
   * Throws {@link InvariantViolation} if the condition is false.
   *
   * @param holds the condition that must be true
   * @param message a constant message
   * @param context alternating names and values
   */
  public static void check(boolean holds, String message, Object... context) {
    if (!holds) {
      throw new InvariantViolation(message, context);
    }
  }
}
