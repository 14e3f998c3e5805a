package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;

/** {@code DROP TABLE IF EXISTS t, u}. */
public record DropTables(TableLifetime lifetime, List<QualifiedName> names, boolean ifExists)
    implements DdlStatement {
  public DropTables {
    names = List.copyOf(names);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitDropTables(this);
  }
}
