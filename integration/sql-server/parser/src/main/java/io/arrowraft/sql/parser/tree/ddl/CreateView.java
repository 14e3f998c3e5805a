package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.QualifiedName;

/**
 * {@code CREATE OR REPLACE VIEW v (n) AS SELECT count(*) FROM t}.
 *
 * @param query in Spark's dialect if the statement has {@code LANGUAGE SPARK}
 */
public record CreateView(CreateMode mode, QualifiedName name, ViewClauses clauses, SqlText query)
    implements DdlStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitCreateView(this);
  }
}
