package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;

/** {@code TRUNCATE TABLE t}. */
public record TruncateTable(QualifiedName name) implements DdlStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitTruncateTable(this);
  }
}
