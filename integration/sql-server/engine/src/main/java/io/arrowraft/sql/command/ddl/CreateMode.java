package io.arrowraft.sql.command.ddl;

/** The behaviour of a CREATE statement for an existing and for a missing table or view. */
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
