package io.arrowraft.sql.parser.tree.ddl;

/** Whether {@code SELECT *} returns a column, or whether the optimizer uses an index. */
public enum VisibilityClause implements ColumnAttribute, IndexOption {
  VISIBLE,
  INVISIBLE
}
