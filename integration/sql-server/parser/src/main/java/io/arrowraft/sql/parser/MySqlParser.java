package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.Statement;

/** Parses the statements of MySQL's dialect. It is the only entry point of this package. */
public final class MySqlParser {
  private MySqlParser() {}

  /**
   * Returns the syntax tree of a statement.
   *
   * @throws io.arrowraft.sql.error.SqlException if the statement has a syntax error
   */
  public static Statement parse(SqlText text) {
    return StatementParser.parse(text, text.tokens());
  }
}
