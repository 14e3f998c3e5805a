package io.arrowraft.sql.parser.tree.ddl;

/**
 * A statement that a MySQL or MariaDB server has written to its binlog, or returned for {@code SHOW
 * CREATE TABLE}. It is known to be valid, so its tree may have {@link UnrecognizedClause}s.
 */
public sealed interface LoggedStatement {
  /** DDL, such as {@code ALTER TABLE t ADD n INT}. */
  record Definition(DdlStatement statement) implements LoggedStatement {}

  /** A statement that changes neither tables nor rows, such as {@code GRANT} or {@code FLUSH}. */
  record Administration() implements LoggedStatement {}

  /** A statement that may change rows. The verb is its first word, such as {@code INSERT}. */
  record DataChange(String verb) implements LoggedStatement {}

  /** A text that consists of comments. */
  record Blank() implements LoggedStatement {}
}
