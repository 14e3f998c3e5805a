package io.arrowraft.sql.parser.tree.ddl;

/** {@code DEFAULT 0}. */
public record DefaultClause(Form form, SchemaExpression value) implements ColumnAttribute {
  /**
   * The syntactic form of the value. MySQL treats {@code DEFAULT 1} and {@code DEFAULT (1)}
   * differently.
   */
  public enum Form {
    /** {@code NULL} or {@code (NULL)}. */
    NULL,
    /** {@code X'C3A9'} or {@code b'101'}. */
    BYTES,
    /** Any other literal, such as {@code -1} or {@code DATE '2020-01-01'}. */
    LITERAL,
    /** {@code CURRENT_TIMESTAMP(6)} or {@code (a + 1)}. */
    COMPUTED
  }
}
