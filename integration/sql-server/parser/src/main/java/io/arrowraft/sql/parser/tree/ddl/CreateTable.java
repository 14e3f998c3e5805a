package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;
import java.util.Optional;

/**
 * {@code CREATE TABLE t (id INT PRIMARY KEY) ENGINE = InnoDB}, optionally followed by a query.
 *
 * @param elements empty if the query defines all columns
 */
public record CreateTable(
    CreateMode mode,
    TableLifetime lifetime,
    QualifiedName name,
    List<TableElement> elements,
    List<SchemaOption> options,
    Optional<AsSelect> asSelect)
    implements DdlStatement {
  public CreateTable {
    elements = List.copyOf(elements);
    options = List.copyOf(options);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitCreateTable(this);
  }

  /** {@code IGNORE AS SELECT * FROM u}: the first rows of the table. */
  public record AsSelect(OnDuplicate onDuplicate, SqlText query) {}

  /** The behaviour for a row of the query that has the key of an earlier row. */
  public enum OnDuplicate {
    FAIL,
    IGNORE,
    REPLACE
  }

  public List<ColumnDeclaration> columns() {
    return DdlClause.all(elements, ColumnDeclaration.class);
  }

  /** Returns this statement with other elements and options. */
  public CreateTable with(List<TableElement> newElements, List<SchemaOption> newOptions) {
    return new CreateTable(mode, lifetime, name, newElements, newOptions, asSelect);
  }
}
