package io.arrowraft.sql.expression.runtime;

import io.arrowraft.sql.error.SqlError;
import java.util.stream.Stream;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Selects one match of a regular expression. Patterns are matched only by Spark's functions, which
 * the server limits and which follow collations, and those cannot select a match. The plan
 * therefore first replaces each match with {@code |match|replacement|}, where {@code |} is {@link
 * #MARK}.
 */
public final class MySqlMatches {
  /** A noncharacter, which Unicode reserves for such uses. */
  public static final String MARK = "\uFFFF";

  private static final int PARTS_PER_MATCH = 3;

  private MySqlMatches() {}

  /** Returns a text in which matches may be marked. */
  public static UTF8String unmarked(UTF8String text) {
    if (text.contains(UTF8String.fromString(MARK))) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "A regular expression with optional arguments cannot search a text that contains U+FFFF.");
    }
    return text;
  }

  /** Returns the position of a match among the parts of a marked text, or -1. */
  private static int find(String[] parts, long occurrence) {
    long before = Math.max(1, occurrence) - 1;
    return before < parts.length / PARTS_PER_MATCH ? (int) before * PARTS_PER_MATCH + 1 : -1;
  }

  private static String[] parts(UTF8String marked) {
    return marked.toString().split(MARK, -1);
  }

  public static UTF8String substring(UTF8String marked, long occurrence) {
    String[] parts = parts(marked);
    int match = find(parts, occurrence);
    return match < 0 ? null : UTF8String.fromString(parts[match]);
  }

  /** Returns the position of a match or of the character after it, or 0. Replacements are empty. */
  public static int position(UTF8String marked, long occurrence, boolean after) {
    String[] parts = parts(marked);
    int match = find(parts, occurrence);
    return match < 0
        ? 0
        : 1
            + Stream.of(parts)
                .limit(after ? match + 1 : match)
                .mapToInt(part -> part.codePointCount(0, part.length()))
                .sum();
  }

  /** Replaces one match, or all if the occurrence is 0. */
  public static UTF8String replace(UTF8String marked, long occurrence) {
    String[] parts = parts(marked);
    int wanted = find(parts, occurrence);
    for (int match = 1; match + 1 < parts.length; match += PARTS_PER_MATCH) {
      parts[occurrence == 0 || match == wanted ? match : match + 1] = "";
    }
    return UTF8String.fromString(String.join("", parts));
  }
}
