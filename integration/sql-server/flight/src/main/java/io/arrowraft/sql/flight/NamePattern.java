package io.arrowraft.sql.flight;

import java.util.Locale;

/**
 * The filter of a metadata command: {@code %} matches any characters, {@code _} matches one, and a
 * backslash escapes both. Like names, it ignores case.
 */
final class NamePattern {
  private NamePattern() {}

  /** Takes at most quadratic time, which a regular expression would not guarantee. */
  static boolean matches(String pattern, String name) {
    int[] wanted = pattern.toLowerCase(Locale.ROOT).codePoints().toArray();
    int[] actual = name.toLowerCase(Locale.ROOT).codePoints().toArray();
    // Whether the pattern so far matches the first i characters.
    boolean[] matched = new boolean[actual.length + 1];
    matched[0] = true;
    for (int p = 0; p < wanted.length; p++) {
      if (wanted[p] == '%') {
        for (int i = 1; i < matched.length; i++) {
          matched[i] |= matched[i - 1];
        }
        continue;
      }
      boolean any = wanted[p] == '_';
      if (wanted[p] == '\\' && p + 1 < wanted.length) {
        p++;
      }
      for (int i = actual.length; i > 0; i--) {
        matched[i] = matched[i - 1] && (any || actual[i - 1] == wanted[p]);
      }
      matched[0] = false;
    }
    return matched[actual.length];
  }
}
