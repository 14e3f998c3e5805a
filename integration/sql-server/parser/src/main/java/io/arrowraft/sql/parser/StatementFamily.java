package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementTraits;
import io.arrowraft.sql.parser.text.TokenCursor;
import java.util.Set;

/** The kinds of statements that have separate parsers, and separate paths through the engine. */
public enum StatementFamily {
  /** A query or DML. A statement with an unknown first word is also reported as one. */
  DATA,
  /** A statement about schemas, such as {@code CREATE TABLE}. */
  DDL,
  /** Any other statement, such as {@code COMMIT}. Spark's dialect has only the server commands. */
  COMMAND;

  private static final Set<String> SPARK_DDL_VERBS =
      Set.of("CREATE", "REPLACE", "ALTER", "DROP", "TRUNCATE", "COMMENT", "ANALYZE", "CALL");

  /** Classifies a statement of either dialect, without building its tree. */
  public static StatementFamily of(SqlText text) {
    if (StatementTraits.startsQueryOrDml(text)) {
      return DATA;
    }
    // A misspelled CREATE USER must fail in the parser of commands. In the other families, the
    // process list and Spark's errors would reveal its password.
    if (CommandParser.recognizes(text) || AccountParser.hasPasswordClause(text)) {
      return COMMAND;
    }
    return startsDdl(new TokenCursor(text)) ? DDL : DATA;
  }

  private static boolean startsDdl(TokenCursor in) {
    return in.text().dialect() == Dialect.MYSQL
        ? DdlParser.isAt(in)
        : SPARK_DDL_VERBS.contains(in.peek().keyword()) || in.at("SHOW", "PARTITIONS");
  }
}
