package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.ddl.LoggedStatement;
import java.util.Set;

/** Parses a statement that MySQL or MariaDB has executed. */
final class LoggedStatementParser {
  /** The first words of the statements, other than DDL, that change no table. */
  private static final Set<String> ADMINISTRATION_VERBS =
      Set.of(
          "ANALYZE",
          "FLUSH",
          "GRANT",
          "INSTALL",
          "OPTIMIZE",
          "RELEASE",
          "REPAIR",
          "REVOKE",
          "SET",
          "UNINSTALL");

  private static final Set<String> DEFINITION_VERBS =
      Set.of("CREATE", "ALTER", "DROP", "RENAME", "TRUNCATE");

  private LoggedStatementParser() {}

  static LoggedStatement parse(SqlText text) {
    TokenCursor in = new TokenCursor(text);
    // MariaDB: SET STATEMENT lock_wait_timeout = 1 FOR ALTER TABLE ...
    if (in.accept("SET", "STATEMENT")) {
      in.until("FOR");
      in.expect("FOR");
    }
    String verb = in.peek().keyword();
    if (in.atEnd()) {
      return new LoggedStatement.Blank();
    } else if (DEFINITION_VERBS.contains(verb) && DdlParser.isAt(in)) {
      return new LoggedStatement.Definition(
          DdlParser.parse(new DdlReader(in, DdlReader.Origin.OTHER_SERVER)));
    } else if (DEFINITION_VERBS.contains(verb) || ADMINISTRATION_VERBS.contains(verb)) {
      return new LoggedStatement.Administration();
    }
    return new LoggedStatement.DataChange(verb);
  }
}
