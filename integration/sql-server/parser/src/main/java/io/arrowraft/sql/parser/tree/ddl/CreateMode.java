package io.arrowraft.sql.parser.tree.ddl;

/** The behaviour of a {@code CREATE} statement for an existing and for a missing object. */
public enum CreateMode {
  CREATE,
  IF_NOT_EXISTS,
  REPLACE,
  CREATE_OR_REPLACE;

  public static CreateMode creating(boolean ifNotExists) {
    return ifNotExists ? IF_NOT_EXISTS : CREATE;
  }

  public static CreateMode replacing(boolean orCreate) {
    return orCreate ? CREATE_OR_REPLACE : REPLACE;
  }

  public boolean replaces() {
    return this == REPLACE || this == CREATE_OR_REPLACE;
  }
}
