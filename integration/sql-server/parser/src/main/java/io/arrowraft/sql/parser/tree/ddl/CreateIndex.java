package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;
import java.util.Optional;

/** {@code CREATE UNIQUE INDEX by_name ON t (name)}. */
public record CreateIndex(QualifiedName table, IndexDeclaration index) implements DdlStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitCreateIndex(this);
  }

  /** Returns the equivalent {@code ALTER TABLE ... ADD INDEX}. */
  public AlterTable asAlterTable() {
    return new AlterTable(
        table, List.of(new AlterAction.AddElements(List.of(index), Optional.empty())));
  }
}
