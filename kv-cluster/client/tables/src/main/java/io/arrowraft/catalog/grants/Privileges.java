package io.arrowraft.catalog.grants;

import io.arrowraft.catalog.user.UserAccount.Grant;
import io.arrowraft.runtime.security.GrantAuthority.Denial;
import io.arrowraft.table.TableName;
import java.util.Set;
import java.util.stream.Stream;

/** The grants of one user. The {@code require} methods throw {@link Denial}. */
record Privileges(String user, Set<Grant> grants) {
  static final String SELECT = "SELECT";
  static final String INSERT = "INSERT";
  static final String UPDATE = "UPDATE";
  static final String DELETE = "DELETE";
  static final String CREATE = "CREATE";
  static final String ALTER = "ALTER";
  static final String DROP = "DROP";
  static final String ADMIN = "ADMIN";

  private static final Set<String> WRITING =
      Set.of(INSERT, UPDATE, DELETE, CREATE, ALTER, DROP, ADMIN);

  /**
   * The object of a privilege.
   *
   * @param namespace empty for the cluster
   * @param table empty for the cluster or a namespace
   */
  record Scope(String namespace, String table) {
    static final Scope CLUSTER = new Scope("", "");

    static Scope of(TableName name) {
      return new Scope(name.namespace(), name.name());
    }

    @Override
    public String toString() {
      return sql(namespace) + "." + sql(table);
    }

    private static String sql(String name) {
      return name.isEmpty() ? "*" : "`" + name.replace("`", "``") + "`";
    }
  }

  boolean hasAny(Scope scope) {
    return Stream.of(SELECT, INSERT, UPDATE, DELETE, CREATE, ALTER, DROP, ADMIN)
        .anyMatch(privilege -> has(scope, privilege));
  }

  boolean has(Scope scope, String privilege) {
    return new Grant(scope.namespace(), scope.table(), privilege).isImpliedBy(grants);
  }

  /** Requires any one of the privileges. A denial names the first. */
  void requireAny(Scope scope, String... privileges) {
    for (String privilege : privileges) {
      if (has(scope, privilege)) {
        return;
      }
    }
    throw lacks(scope, privileges[0], "");
  }

  /** Requires a privilege that changes anything in a namespace, or in the cluster. */
  void requireWriterIn(String namespace) {
    for (Grant grant : grants) {
      if (WRITING.contains(grant.privilege())
          && (namespace.isEmpty()
              || grant.namespace().isEmpty()
              || grant.namespace().equals(namespace))) {
        return;
      }
    }
    throw lacks(new Scope(namespace, ""), CREATE, "");
  }

  /** Returns the denial of an action, such as "to rename a table", that requires ADMIN. */
  Denial notAdministrator(String purpose) {
    return lacks(Scope.CLUSTER, ADMIN, purpose);
  }

  Denial lacks(Scope scope, String privilege, String purpose) {
    return new Denial(
        "User '%s' lacks the %s privilege on %s%s. An administrator can run: GRANT %2$s ON %3$s TO '%1$s'"
            .formatted(
                user, privilege, scope, purpose.isEmpty() ? "" : ", which is required " + purpose));
  }
}
