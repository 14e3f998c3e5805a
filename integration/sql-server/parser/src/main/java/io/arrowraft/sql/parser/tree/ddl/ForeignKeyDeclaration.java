package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;
import java.util.Optional;

/**
 * {@code CONSTRAINT name FOREIGN KEY indexName (customer) REFERENCES customers (id)}, or the {@code
 * REFERENCES} clause of a column.
 */
public record ForeignKeyDeclaration(
    Optional<String> name, Optional<String> indexName, List<String> columns, References references)
    implements TableElement, ColumnAttribute {
  public ForeignKeyDeclaration {
    columns = List.copyOf(columns);
  }

  /** {@code REFERENCES customers (id) MATCH SIMPLE ON DELETE CASCADE}. */
  public record References(
      QualifiedName table, List<String> columns, Match match, Action onDelete, Action onUpdate) {
    public References {
      columns = List.copyOf(columns);
    }
  }

  /** The treatment of a key that is partly NULL. The default is {@link #SIMPLE}. */
  public enum Match {
    SIMPLE,
    FULL,
    PARTIAL
  }

  /** The effect of a parent's change on its children. The default is {@link #NO_ACTION}. */
  public enum Action {
    NO_ACTION,
    RESTRICT,
    CASCADE,
    SET_NULL,
    SET_DEFAULT
  }
}
