package io.arrowraft.sql.optimize.dml;

import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import java.util.Arrays;
import java.util.List;

/**
 * {@code column = value} in a {@code SET} or {@code ON DUPLICATE KEY UPDATE} clause.
 *
 * @param name the column, after any qualifiers
 */
record Assignment(List<String> name, List<Token> value) {
  /** Reads a list of assignments, which ends before one of some keywords. */
  static List<Assignment> parseList(TokenCursor cursor, String... ends) {
    String[] stops = Arrays.copyOf(ends, ends.length + 1);
    stops[ends.length] = ",";
    return cursor.commaSeparated(
        () -> {
          List<String> name = cursor.qualifiedName();
          cursor.expectAny("=", ":=");
          return new Assignment(name, expression(cursor, stops));
        });
  }

  /** Reads the tokens of an expression, which ends before one of some keywords. */
  static List<Token> expression(TokenCursor cursor, String... ends) {
    List<Token> tokens = cursor.until(ends);
    if (tokens.isEmpty()) {
      throw cursor.error("expected an expression");
    }
    return tokens;
  }

  static boolean isDefault(List<Token> value) {
    return value.size() == 1 && value.get(0).is("DEFAULT");
  }

  String column() {
    return name.get(name.size() - 1);
  }

  List<String> qualifier() {
    return name.subList(0, name.size() - 1);
  }
}
