package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;

/**
 * A clause that another server has accepted but the grammar lacks, such as MariaDB's {@code PERIOD
 * FOR p (a, b)}. It occurs only in a {@link LoggedStatement}, so that replication can omit the
 * clause or copy its table instead of losing the whole statement.
 *
 * @param problem the message of the syntax error
 */
public record UnrecognizedClause(String sql, String problem)
    implements AlterAction, ColumnAttribute, IndexOption, SchemaOption, TableElement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitUnrecognizedClause(this);
  }

  /** Returns the error for an attempt to execute the clause. */
  public SqlException syntaxError() {
    return SqlError.SYNTAX.exception("%s", problem);
  }
}
