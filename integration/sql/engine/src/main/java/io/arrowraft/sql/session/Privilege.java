package io.arrowraft.sql.session;

/** The right to perform one kind of operation on a table, a namespace or the whole cluster. */
public enum Privilege {
  SELECT,
  INSERT,
  UPDATE,
  DELETE,
  CREATE,
  ALTER,
  DROP,
  /** Manage users, and see and kill the sessions of other users. Applies only to the cluster. */
  ADMIN
}
