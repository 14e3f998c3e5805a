package io.arrowraft.function.pattern;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.Prepared;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;
import io.arrowraft.table.collation.Collation;
import java.util.OptionalInt;

/**
 * A pattern of {@code LIKE}, in which a backslash escapes the next character. A mismatch backtracks
 * only to the last {@code %}, so a match takes at most the product of both lengths in steps.
 * Immutable.
 */
public final class LikePattern implements Prepared {
  private static final short ANY_STRING = 256;
  private static final short ANY_CHARACTER = 257;
  private static final short END = 258;

  /** The literal bytes and wildcards of the pattern, terminated by {@link #END}. */
  private final short[] elements;

  private LikePattern(short[] elements) {
    this.elements = elements;
  }

  /** Tests whether a string matches a pattern with the wildcards % and _. */
  @Scalar("like")
  public static boolean like(CallContext context, Text text, LikePattern pattern) {
    return pattern.matches(context, text);
  }

  public static LikePattern of(Text pattern) {
    short[] elements = new short[pattern.length() + 1];
    int length = 0;
    for (int at = 0; at < pattern.length(); ) {
      byte next = pattern.at(at++);
      if (next == '\\' && at < pattern.length()) {
        elements[length++] = pattern.at(at++);
      } else if (next != '%') {
        elements[length++] = next == '_' ? ANY_CHARACTER : next;
      } else if (length == 0 || elements[length - 1] != ANY_STRING) {
        elements[length++] = ANY_STRING;
      }
    }
    elements[length] = END;
    return new LikePattern(elements);
  }

  /** Parses a pattern with another escape character. */
  public static LikePattern withEscape(Text pattern, int escape) {
    return of(Text.of(withBackslashes(pattern.toString(), escape)));
  }

  /** Rewrites a pattern so that its escape character is the backslash. */
  public static String withBackslashes(String pattern, int escape) {
    return Collation.UTF8MB4_BIN.foldPattern(pattern, escape);
  }

  /**
   * Returns the position of the first escape character that Spark rejects, because neither a
   * wildcard nor another escape character follows it.
   */
  public static OptionalInt invalidSparkEscape(String pattern, char escape) {
    for (int at = pattern.indexOf(escape); at >= 0; at = pattern.indexOf(escape, at + 2)) {
      if (at + 1 == pattern.length() || ("%_" + escape).indexOf(pattern.charAt(at + 1)) < 0) {
        return OptionalInt.of(at + 1);
      }
    }
    return OptionalInt.empty();
  }

  @Override
  public long retainedBytes() {
    return (long) Short.BYTES * elements.length;
  }

  /** Returns whether the whole string matches. */
  public boolean matches(CallContext context, Text text) {
    int at = 0;
    int next = 0;
    int retryAt = 0;
    int retryNext = -1;
    while (at < text.length()) {
      if (elements[next] == text.at(at)) {
        at++;
        next++;
      } else if (elements[next] == ANY_CHARACTER) {
        at = text.afterCharacter(at);
        next++;
      } else if (elements[next] == ANY_STRING) {
        if (elements[++next] == END) {
          return true;
        }
        retryNext = next;
        retryAt = candidate(text, at, elements[next]);
        at = retryAt;
      } else if (retryNext >= 0) {
        context.charge(at - retryAt);
        retryAt = candidate(text, text.afterCharacter(retryAt), elements[retryNext]);
        at = retryAt;
        next = retryNext;
      } else {
        return false;
      }
    }
    return elements[elements[next] == ANY_STRING ? next + 1 : next] == END;
  }

  /** Returns the first index from {@code from} on at which an element can match. */
  private static int candidate(Text text, int from, short element) {
    int at = from;
    while (element != ANY_CHARACTER && at < text.length() && text.at(at) != element) {
      at++;
    }
    return at;
  }
}
