package io.arrowraft.sql.ddl;

/** What a statement that creates a table or a view does if the name is in use, and if it is not. */
enum CreateMode {
  CREATE,
  IF_NOT_EXISTS,
  REPLACE,
  CREATE_OR_REPLACE;

  static CreateMode creating(boolean ifNotExists) {
    return ifNotExists ? IF_NOT_EXISTS : CREATE;
  }

  static CreateMode replacing(boolean orCreate) {
    return orCreate ? CREATE_OR_REPLACE : REPLACE;
  }

  boolean replaces() {
    return this == REPLACE || this == CREATE_OR_REPLACE;
  }
}
