package io.arrowraft.sql.parser.tree.ddl;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * {@code UNIQUE KEY by_name (name(10), id DESC) COMMENT 'text'}, or a primary key.
 *
 * @param name the name of the index, or else that of its {@code CONSTRAINT}
 */
public record IndexDeclaration(
    Kind kind, Optional<String> name, List<Part> parts, List<IndexOption> options)
    implements TableElement {
  public IndexDeclaration {
    parts = List.copyOf(parts);
    options = List.copyOf(options);
  }

  /** The kind of an index. */
  public enum Kind {
    PRIMARY,
    UNIQUE,
    NON_UNIQUE,
    FULLTEXT,
    SPATIAL
  }

  /** A part of the key. */
  public sealed interface Part {}

  /** {@code name(10) DESC}. Without a prefix length, the whole value is indexed. */
  public record ColumnPart(String column, OptionalInt prefixLength, boolean descending)
      implements Part {}

  /** {@code (lower(name)) DESC}. */
  public record ExpressionPart(SchemaExpression value, boolean descending) implements Part {}
}
