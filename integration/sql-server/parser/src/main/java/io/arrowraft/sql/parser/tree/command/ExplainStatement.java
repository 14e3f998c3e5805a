package io.arrowraft.sql.parser.tree.command;

import io.arrowraft.sql.parser.text.SqlText;

/**
 * {@code EXPLAIN [ANALYZE] SELECT ...}.
 *
 * @param explained a query or DML statement. It remains text, so that it uses the same cached plan
 *     as it does without {@code EXPLAIN}
 */
public record ExplainStatement(SqlText explained, boolean analyze) implements CommandStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitExplain(this);
  }
}
