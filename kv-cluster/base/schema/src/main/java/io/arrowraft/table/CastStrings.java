package io.arrowraft.table;

/** Prepares strings for a cast to another type, as Spark does. */
public final class CastStrings {
  private CastStrings() {}

  /** Removes the whitespace and control characters of ASCII from both ends. */
  public static String trimAll(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isBlank(text.charAt(start))) {
      start++;
    }
    while (start < end && isBlank(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  private static boolean isBlank(char character) {
    return character <= ' ' || character == 0x7F;
  }
}
