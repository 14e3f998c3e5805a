package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;

/** {@code ALTER VIEW v RENAME TO w}. An unqualified new name is in the view's database. */
public record RenameView(QualifiedName name, QualifiedName newName) implements DdlStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitRenameView(this);
  }
}
