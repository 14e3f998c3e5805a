package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;

/** {@code DROP INDEX by_name ON t}. */
public record DropIndex(QualifiedName table, String name, boolean ifExists)
    implements DdlStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitDropIndex(this);
  }

  /** Returns the equivalent {@code ALTER TABLE ... DROP INDEX}. */
  public AlterTable asAlterTable() {
    return new AlterTable(table, List.of(new AlterAction.DropKey(name, ifExists)));
  }
}
