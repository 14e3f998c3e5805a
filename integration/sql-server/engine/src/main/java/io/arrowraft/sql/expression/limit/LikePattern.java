package io.arrowraft.sql.expression.limit;

import io.arrowraft.sql.error.SqlError;
import java.util.Arrays;

/**
 * A pattern of {@code LIKE}. After a mismatch, only the last {@code %} is extended, so a match
 * takes at most the product of both lengths in steps.
 */
final class LikePattern {
  private static final int ANY_STRING = -1;
  private static final int ANY_CHARACTER = -2;

  /** Code points and wildcards. */
  private final int[] elements;

  private final boolean ignoreCase;

  LikePattern(String pattern, char escape, boolean ignoreCase) {
    this.ignoreCase = ignoreCase;
    int[] parsed = pattern.codePoints().toArray();
    int length = 0;
    int at = 0;
    while (at < parsed.length) {
      int next = parsed[at++];
      if (next != escape) {
        parsed[length++] = next == '%' ? ANY_STRING : next == '_' ? ANY_CHARACTER : folded(next);
      } else if (at < parsed.length && ("%_" + escape).indexOf(parsed[at]) >= 0) {
        parsed[length++] = folded(parsed[at++]);
      } else {
        throw SqlError.INVALID_ARGUMENT.exception(
            "The LIKE pattern is invalid at position %d: the escape character %s must be followed by %%, _ or itself.",
            at, escape);
      }
    }
    this.elements = Arrays.copyOf(parsed, length);
  }

  private int folded(int character) {
    return ignoreCase ? Character.toLowerCase(Character.toUpperCase(character)) : character;
  }

  boolean matches(String text, Runnable checkCancelled) {
    int at = 0;
    int next = 0;
    int retryAt = 0;
    int retryNext = -1;
    while (at < text.length()) {
      int character = text.codePointAt(at);
      boolean more = next < elements.length;
      if (more && elements[next] == ANY_STRING) {
        retryNext = ++next;
        retryAt = at;
        if (next == elements.length) {
          return true;
        }
      } else if (more && (elements[next] == ANY_CHARACTER || elements[next] == folded(character))) {
        at += Character.charCount(character);
        next++;
      } else if (retryNext < 0) {
        return false;
      } else {
        checkCancelled.run();
        retryAt += Character.charCount(text.codePointAt(retryAt));
        at = retryAt;
        next = retryNext;
      }
    }
    while (next < elements.length && elements[next] == ANY_STRING) {
      next++;
    }
    return next == elements.length;
  }
}
