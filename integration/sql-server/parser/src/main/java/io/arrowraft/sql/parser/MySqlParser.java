package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.Statement;
import io.arrowraft.sql.parser.tree.command.CommandStatement;
import io.arrowraft.sql.parser.tree.ddl.LoggedStatement;
import io.arrowraft.sql.parser.tree.query.DataStatement;
import io.arrowraft.sql.parser.tree.query.Expr;
import java.util.Optional;

/** Parses the statements of MySQL's dialect. It is the only entry point of this package. */
public final class MySqlParser {
  private MySqlParser() {}

  /**
   * Returns the syntax tree of a statement.
   *
   * @throws io.arrowraft.sql.error.SqlException if the statement has a syntax error
   */
  public static Statement parse(SqlText text) {
    if (CommandParser.recognizes(text)) {
      return CommandParser.parse(text);
    }
    return isDdl(text) ? DdlParser.parse(text) : DataStatementParser.parse(text);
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

  /**
   * Returns the syntax tree of a command, or empty for any other statement. In Spark's dialect,
   * only the server commands are recognized, such as {@code COMMIT} and {@code GRANT}.
   *
   * @throws io.arrowraft.sql.error.SqlException if the command has a syntax error, or if another
   *     statement has a password, which Spark's errors and the process list would reveal
   */
  public static Optional<CommandStatement> parseCommand(SqlText text) {
    if (CommandParser.recognizes(text)) {
      return Optional.of(CommandParser.parse(text));
    }
    if (AccountParser.hasPasswordClause(text)) {
      throw new TokenCursor(text).error("IDENTIFIED is allowed only in CREATE USER and ALTER USER");
    }
    return Optional.empty();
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
