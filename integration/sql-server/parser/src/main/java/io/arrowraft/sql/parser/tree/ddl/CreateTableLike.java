package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;

/** {@code CREATE TABLE name LIKE model}. */
public record CreateTableLike(
    CreateMode mode, TableLifetime lifetime, QualifiedName name, QualifiedName model)
    implements DdlStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitCreateTableLike(this);
  }
}
