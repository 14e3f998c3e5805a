package io.arrowraft.sql.parser.tree.ddl;

/** Whether a statement about a table has the keyword {@code TEMPORARY}. */
public enum TableLifetime {
  PERMANENT,
  TEMPORARY
}
