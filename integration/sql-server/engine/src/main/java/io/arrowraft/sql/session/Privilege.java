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
  ADMIN,
  /** Read the status and the positions of the binlog. Applies only to the cluster. */
  REPLICATION_CLIENT,
  /** Read the binlog, with the rows of all logged databases. Applies only to the cluster. */
  REPLICATION_SLAVE;

  public boolean appliesOnlyToCluster() {
    return this == ADMIN || this == REPLICATION_CLIENT || this == REPLICATION_SLAVE;
  }

  /** Returns the name in SQL. */
  @Override
  public String toString() {
    return name().replace('_', ' ');
  }
}
