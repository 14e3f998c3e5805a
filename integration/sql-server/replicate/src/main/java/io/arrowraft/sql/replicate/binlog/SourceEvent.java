package io.arrowraft.sql.replicate.binlog;

import io.arrowraft.sql.parser.MySqlParser;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.tree.ddl.LoggedStatement;
import io.arrowraft.sql.replicate.source.SourcePosition;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** A part of a transaction in the binlog. */
public sealed interface SourceEvent {
  /**
   * The start of a transaction.
   *
   * @param id a position contains it exactly if it contains the transaction
   * @param millis the source's time, rounded down to seconds
   */
  record Begin(SourcePosition id, long millis) implements SourceEvent {}

  /** The end of a transaction, or progress of the position between transactions. */
  record End(SourcePosition position) implements SourceEvent {}

  /**
   * The file that holds the following events.
   *
   * @param createdSeconds distinguishes it from a file with the same name in a binlog that was
   *     reset
   */
  record File(String name, long createdSeconds) implements SourceEvent {}

  /** Changes of the rows of one table, still encoded. See {@link RowImages}. */
  record Rows(String database, String table, int type, byte[] tableMap, byte[] body)
      implements SourceEvent {}

  /**
   * A statement other than {@code BEGIN} and {@code COMMIT}.
   *
   * @param database the session's default database, or the empty string
   * @param modes the bits of the session's {@code sql_mode}
   * @param exact false if the character set is unknown, a table is temporary, or some comments are
   *     executable only by MariaDB
   * @param databases those that the statement has accessed; empty if the server does not list them
   * @param after the position after the statement, if it is a whole transaction
   */
  record Query(
      String database,
      String sql,
      long modes,
      boolean exact,
      Set<String> databases,
      Optional<SourcePosition> after)
      implements SourceEvent {
    private static final Map<SyntaxOption, Integer> SYNTAX_BITS =
        Map.of(
            SyntaxOption.REAL_AS_FLOAT, 0,
            SyntaxOption.PIPES_AS_CONCAT, 1,
            SyntaxOption.ANSI_QUOTES, 2,
            SyntaxOption.NO_BACKSLASH_ESCAPES, 20,
            SyntaxOption.HIGH_NOT_PRECEDENCE, 29);

    /** {@code STRICT_TRANS_TABLES} and {@code STRICT_ALL_TABLES}. */
    private static final long STRICT_BITS = 3L << 21;

    /** Parses the statement by the rules of its session. */
    public LoggedStatement parse() {
      Set<SyntaxOption> options = EnumSet.allOf(SyntaxOption.class);
      options.removeIf(option -> (modes >> SYNTAX_BITS.get(option) & 1) == 0);
      return MySqlParser.parseLogged(SqlText.parse(sql, Dialect.MYSQL, options));
    }

    /**
     * Returns whether the rows that precede this statement in its transaction may never take
     * effect.
     */
    public boolean suspendsRows() {
      return sql.startsWith("XA END ") || sql.startsWith("ROLLBACK");
    }

    /** Returns whether the statement can change tables, as opposed to controlling a transaction. */
    public boolean mayChangeTables() {
      return !sql.startsWith("XA ") && !sql.startsWith("SAVEPOINT ") && !sql.startsWith("ROLLBACK");
    }

    public boolean isStrict() {
      return (modes & STRICT_BITS) != 0;
    }

    /** Returns whether a name occurs anywhere in the text. */
    public boolean mentions(String name) {
      return Pattern.compile("(?i)(?<!\\w)" + Pattern.quote(name) + "(?!\\w)").matcher(sql).find();
    }

    /**
     * Returns whether the statement can change the tables of a database. Within a transaction, it
     * can do so through the triggers, routines and views of any other.
     */
    public boolean reaches(String other) {
      return database.equalsIgnoreCase(other)
          || mentions(other)
          || (after.isEmpty()
              && (databases.isEmpty() || databases.stream().anyMatch(other::equalsIgnoreCase)));
    }
  }
}
