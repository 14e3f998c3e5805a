package io.arrowraft.sql.session;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.session.activity.ServerActivity;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The state of a session that its statements can see. */
public interface SessionState {
  long id();

  SqlUser user();

  Dialect dialect();

  /** Returns the current namespace, spelled as in the catalog. */
  Optional<String> database();

  ZoneId timeZone();

  /** Returns the variable {@code sql_mode}. */
  Set<SqlMode> modes();

  /** Returns the modes that affect parsing; none in Spark's dialect. */
  Set<SyntaxOption> syntax();

  /** Splits a statement into tokens, by the session's current rules. */
  default SqlText parse(String sql) {
    return SqlText.parse(sql, dialect(), syntax());
  }

  /** Returns the variable {@code collation_connection}. */
  default String collation() {
    return variable("@@collation_connection").value().toString();
  }

  /** Returns the variable {@code foreign_key_checks}. */
  default boolean checksForeignKeys() {
    return ((Number) variable("@@foreign_key_checks").value()).longValue() != 0;
  }

  /**
   * Returns the value of {@code @name} or {@code @@name}, given with its prefix and an optional
   * scope, as in {@code @@session.autocommit}. Fails if it is an unknown system variable.
   */
  SqlValue variable(String reference);

  /**
   * Returns the variables with selected names as {@code SHOW VARIABLES} lists them, sorted by name.
   */
  Map<String, String> listVariables(boolean global, Predicate<String> selected);

  /** Returns all sessions of the server, ordered by id. */
  List<ClientSession> serverSessions();

  ServerActivity activity();

  /** Returns the result of {@code LAST_INSERT_ID()}. */
  long lastInsertId();

  /** Returns the result of {@code ROW_COUNT()}. */
  long rowCount();

  /** Returns the result of {@code FOUND_ROWS()}. */
  long foundRows();

  SessionBinlog binlog();

  NamedLocks namedLocks();

  TableLocks tableLocks();

  TemporaryTables temporaryTables();

  /** Adds a warning to the current statement, for {@code SHOW WARNINGS}. */
  void warn(SqlError error, String message);

  /** Like {@link #warn}, for a condition of the level {@code Note}. */
  void note(SqlError error, String message);
}
