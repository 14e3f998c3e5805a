package io.arrowraft.sql.parser.tree.ddl;

/** The first word of a statement about an object. */
public enum DdlVerb {
  CREATE,
  ALTER,
  DROP
}
