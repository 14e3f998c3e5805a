package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.Statement;
import io.arrowraft.sql.parser.tree.ddl.LoggedStatement;

/** Parses the statements of MySQL's dialect. It is the only entry point of this package. */
public final class MySqlParser {
  private MySqlParser() {}

  /**
   * Returns the syntax tree of a statement.
   *
   * @throws io.arrowraft.sql.error.SqlException if the statement has a syntax error
   */
  public static Statement parse(SqlText text) {
    return isDdl(text) ? DdlParser.parse(text) : StatementParser.parse(text, text.tokens());
  }

  /** Returns whether a statement starts as DDL does. */
  public static boolean isDdl(SqlText text) {
    return DdlParser.isAt(new TokenCursor(text));
  }

  /**
   * Parses a statement that MySQL or MariaDB has executed. A clause that the grammar lacks is not
   * an error if the rest of the statement can be parsed without it.
   */
  public static LoggedStatement parseLogged(SqlText text) {
    return LoggedStatementParser.parse(text);
  }
}
