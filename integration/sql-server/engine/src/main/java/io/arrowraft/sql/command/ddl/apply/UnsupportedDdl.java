package io.arrowraft.sql.command.ddl.apply;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;

/** Creates the errors for valid DDL that the engine cannot execute. */
public final class UnsupportedDdl {
  private UnsupportedDdl() {}

  /** Returns the error for a feature, whose name starts a sentence: "A FULLTEXT index". */
  public static SqlException feature(String name) {
    return SqlError.UNSUPPORTED.exception(
        "%s is not supported. The manual lists the supported clauses under \"Tables and indexes\".",
        name);
  }

  /** Returns the error for a part of a default, a check or a generated column: "a subquery". */
  public static SqlException expression(String part) {
    return expression(part, "The manual lists what it can store under \"Tables and indexes\".");
  }

  /** Like {@link #expression(String)}, with a sentence that says what to do instead. */
  public static SqlException expression(String part, String remedy) {
    return SqlError.UNSUPPORTED.exception(
        "A table cannot store %s with MySQL's meaning. %s", part, remedy);
  }
}
