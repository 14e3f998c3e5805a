package io.arrowraft.sql.parser.tree.ddl;

import java.util.List;
import java.util.Optional;

/** {@code price DECIMAL(9,2) NOT NULL DEFAULT 0}. The attributes are in the order of the text. */
public record ColumnDeclaration(String name, ColumnType type, List<ColumnAttribute> attributes)
    implements TableElement {
  public ColumnDeclaration {
    attributes = List.copyOf(attributes);
  }

  /** Returns the last attribute of a kind. */
  public <T extends ColumnAttribute> Optional<T> attribute(Class<T> kind) {
    return DdlClause.last(attributes, kind);
  }

  public ColumnDeclaration withAttributes(List<ColumnAttribute> newAttributes) {
    return new ColumnDeclaration(name, type, newAttributes);
  }
}
