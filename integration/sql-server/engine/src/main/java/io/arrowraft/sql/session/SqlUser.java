package io.arrowraft.sql.session;

import io.arrowraft.sql.error.SqlError;

/** An authenticated user. Its checks follow later changes of its grants. Thread-safe. */
public interface SqlUser {
  String name();

  /** Returns the user as it has logged in, without the privileges that a session adds. */
  default SqlUser account() {
    return this;
  }

  /**
   * Returns whether the user has a privilege.
   *
   * @param namespace null for the whole cluster
   * @param table null for the whole namespace
   */
  boolean has(Privilege privilege, String namespace, String table);

  /**
   * Returns whether the user has any privilege on the table, or, if it is null, in the namespace.
   */
  boolean canSee(String namespace, String table);

  /** Fails unless {@link #has} is true. */
  default void require(Privilege privilege, String namespace, String table) {
    if (!has(privilege, namespace, table)) {
      SqlError error =
          table != null
              ? SqlError.TABLE_ACCESS_DENIED
              : namespace != null ? SqlError.DATABASE_ACCESS_DENIED : SqlError.PRIVILEGE_REQUIRED;
      throw error.exception(
          "User '%s' lacks the %s privilege on %s.%s. An administrator can grant it.",
          name(), privilege, namespace == null ? "*" : namespace, table == null ? "*" : table);
    }
  }
}
