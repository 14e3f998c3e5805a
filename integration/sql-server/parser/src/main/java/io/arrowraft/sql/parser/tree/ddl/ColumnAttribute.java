package io.arrowraft.sql.parser.tree.ddl;

/** A clause after the type of a column. */
public sealed interface ColumnAttribute extends DdlClause
    permits ColumnAttribute.Nullability,
        ColumnAttribute.Flag,
        ColumnAttribute.OnUpdate,
        ColumnAttribute.Generated,
        ColumnAttribute.Srid,
        DefaultClause,
        CharacterSetClause,
        CollateClause,
        CommentClause,
        StorageClause,
        VisibilityClause,
        CheckDeclaration,
        ForeignKeyDeclaration,
        UnrecognizedClause {
  /** {@code NULL} or {@code NOT NULL}. */
  enum Nullability implements ColumnAttribute {
    NULL,
    NOT_NULL
  }

  /** An attribute that consists of keywords. */
  enum Flag implements ColumnAttribute {
    AUTO_INCREMENT,
    /** Abbreviates {@code NOT NULL AUTO_INCREMENT UNIQUE}. */
    SERIAL_DEFAULT_VALUE,
    PRIMARY_KEY,
    UNIQUE,
    /** Selects the binary collation of the character set, as in {@code CHAR(3) BINARY}. */
    BINARY,
    /** Excludes the column from the table's secondary engine. */
    NOT_SECONDARY
  }

  /** {@code ON UPDATE CURRENT_TIMESTAMP}. */
  record OnUpdate(SchemaExpression value) implements ColumnAttribute {}

  /** {@code GENERATED ALWAYS AS (a + 1) STORED}. A column that is not stored is virtual. */
  record Generated(SchemaExpression value, boolean stored) implements ColumnAttribute {}

  /** {@code SRID 4326}: the reference system of a spatial column. */
  record Srid(long id) implements ColumnAttribute {}
}
