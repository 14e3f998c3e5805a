package io.arrowraft.coprocessor.plan.function;

/** Characters of texts in UTF-8. */
public final class Utf8 {
  private Utf8() {}

  /**
   * How many bytes a character has that begins with this one. A byte that begins none counts as a
   * character.
   */
  public static int bytesOfCharacter(byte first) {
    int unsigned = first & 0xFF;
    if (unsigned < 0xC2 || unsigned > 0xF4) {
      return 1;
    }
    return unsigned < 0xE0 ? 2 : unsigned < 0xF0 ? 3 : 4;
  }
}
