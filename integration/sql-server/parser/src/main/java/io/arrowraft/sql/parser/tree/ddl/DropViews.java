package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;

/** {@code DROP VIEW IF EXISTS v, w}. */
public record DropViews(List<QualifiedName> names, boolean ifExists) implements DdlStatement {
  public DropViews {
    names = List.copyOf(names);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitDropViews(this);
  }
}
