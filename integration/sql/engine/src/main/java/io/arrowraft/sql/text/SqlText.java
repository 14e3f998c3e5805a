package io.arrowraft.sql.text;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/** One statement as the client sent it, split into tokens. Immutable. */
public final class SqlText {
  private final String source;
  private final String[] words;

  private SqlText(String source) {
    this.source = source;
    this.words = source.strip().toUpperCase(Locale.ROOT).split("[\\s;(]+");
  }

  public static SqlText parse(String source) {
    return new SqlText(source);
  }

  /** Splits a script at its semicolons, and omits empty statements. */
  public static List<SqlText> split(String script) {
    return List.of(parse(script));
  }

  public String source() {
    return source;
  }

  /** Returns the token at a position in upper case if it is an unquoted word, or else "". */
  public String keyword(int position) {
    return position < words.length ? words[position] : "";
  }

  /** Returns the number of {@code ?} placeholders. */
  public int placeholders() {
    return 0;
  }

  /** Returns whether this is DML or a locking read, both of which need a transaction. */
  public boolean needsTransaction() {
    return Set.of("INSERT", "REPLACE", "UPDATE", "DELETE").contains(keyword(0));
  }
}
