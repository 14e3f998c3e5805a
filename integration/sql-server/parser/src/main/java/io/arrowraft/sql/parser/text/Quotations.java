package io.arrowraft.sql.parser.text;

import java.util.List;

/** Writes quoted names and strings in a form that both dialects read, and reads strings back. */
public final class Quotations {
  private Quotations() {}

  /** Returns a name in backquotes. */
  public static String name(String name) {
    return "`" + name.replace("`", "``") + "`";
  }

  /** Returns a string literal with backslash escapes. */
  public static String string(String value) {
    return "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }

  /**
   * Returns the values of the string literals in a text, such as the members in {@code
   * 'S','M','L'}.
   */
  public static List<String> stringsIn(SqlText text) {
    return text.tokens().stream()
        .filter(token -> token.kind() == Token.Kind.STRING)
        .map(Token::text)
        .toList();
  }
}
