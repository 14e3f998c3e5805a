package io.arrowraft.sql.replicate.schema;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Some tokens of a statement, such as a column definition or the options of a table. */
record Clause(SqlText text, List<Token> tokens) {
  static final String UTF8 = "utf8mb4";

  private static final Set<String> NOT_COLUMNS =
      Set.of(
          "CONSTRAINT",
          "PRIMARY",
          "UNIQUE",
          "FOREIGN",
          "CHECK",
          "KEY",
          "INDEX",
          "FULLTEXT",
          "SPATIAL",
          "PERIOD");

  TokenCursor cursor() {
    return new TokenCursor(text, tokens);
  }

  Token token(int position) {
    return SqlText.at(tokens, position);
  }

  boolean isColumn() {
    return !NOT_COLUMNS.contains(token(0).keyword());
  }

  long count(String... keywords) {
    return tokens.stream().filter(token -> List.of(keywords).contains(token.keyword())).count();
  }

  boolean has(String... keywords) {
    return count(keywords) > 0;
  }

  /** Returns the tokens before the first of some keywords outside parentheses. */
  Clause before(String... keywords) {
    return new Clause(text, cursor().until(keywords));
  }

  /** Returns the token after a keyword outside parentheses, and after an optional equals sign. */
  Optional<Token> option(String... keywords) {
    TokenCursor in = cursor();
    in.until(keywords);
    if (in.acceptAny(keywords).isEmpty()) {
      return Optional.empty();
    }
    in.accept("=");
    return Optional.of(in.peek());
  }

  /** Returns the character sets that the clause names, also by a collation or a type. */
  List<String> characterSets() {
    List<String> names = new ArrayList<>();
    for (TokenCursor in = cursor(); !in.atEnd(); ) {
      if (in.accept("CHARSET")
          || in.accept("CHARACTER", "SET")
          || in.accept("CHAR", "SET")
          || in.accept("COLLATE")) {
        in.accept("=");
        names.add(characterSetOf(in.next().text()));
      } else if (List.of("NATIONAL", "NCHAR", "NVARCHAR").contains(in.next().keyword())) {
        names.add("utf8mb3");
      }
    }
    return names;
  }

  /** Returns the character set of a collation or a character set. */
  static String characterSetOf(String name) {
    String prefix = name.toLowerCase(Locale.ROOT).split("_", 2)[0];
    return prefix.equals("utf8") ? "utf8mb3" : prefix;
  }

  /** Returns a token as it was written. */
  String sql(Token token) {
    return text.source().substring(token.start(), token.end());
  }

  @Override
  public String toString() {
    return tokens.stream().map(this::sql).collect(Collectors.joining(" "));
  }
}
