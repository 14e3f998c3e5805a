package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.Statement;
import io.arrowraft.sql.parser.tree.command.CommandStatement;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.LoggedStatement;
import io.arrowraft.sql.parser.tree.query.DataStatement;
import io.arrowraft.sql.parser.tree.query.Expr;

/** Parses the statements of MySQL's dialect. It is the entry point to all parsers. */
public final class MySqlParser {
  private MySqlParser() {}

  /**
   * Returns the syntax tree of a statement.
   *
   * @throws io.arrowraft.sql.error.SqlException if the statement has a syntax error
   */
  public static Statement parse(SqlText text) {
    return switch (StatementFamily.of(text)) {
      case DATA -> parseData(text);
      case DDL -> parseDdl(text);
      case COMMAND -> parseCommand(text);
    };
  }

  /** Parses a statement of the family {@link StatementFamily#DDL}. */
  public static DdlStatement parseDdl(SqlText text) {
    return DdlParser.parse(text);
  }

  /** Parses a statement of the family {@link StatementFamily#COMMAND}, in either dialect. */
  public static CommandStatement parseCommand(SqlText text) {
    return CommandParser.parse(text);
  }

  /**
   * Parses a statement that MySQL or MariaDB has executed. A clause that the grammar lacks is not
   * an error if the rest of the statement can be parsed without it.
   */
  public static LoggedStatement parseLogged(SqlText text) {
    return LoggedStatementParser.parse(text);
  }

  /** Parses a query or DML, which may have the parameters of a {@code LiftedStatement}. */
  public static DataStatement parseData(SqlText text) {
    return DataStatementParser.parse(text);
  }

  /** Parses a text that is one expression, such as a stored default. */
  public static Expr parseExpression(SqlText text) {
    TokenCursor in = new TokenCursor(text);
    Expr expression = new QueryParser(in).values().expression();
    in.expectEnd();
    return expression;
  }
}
