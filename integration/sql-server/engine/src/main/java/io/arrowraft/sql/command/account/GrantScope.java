package io.arrowraft.sql.command.account;

import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.session.Privilege;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The object of a grant: the cluster, a namespace or a table.
 *
 * @param namespace empty for the cluster
 * @param table empty for the cluster or a namespace
 */
record GrantScope(String namespace, String table) {
  static final GrantScope CLUSTER = new GrantScope("", "");

  UserAccount.Grant grant(Privilege privilege) {
    return new UserAccount.Grant(namespace, table, privilege.name());
  }

  /** Returns the grants that {@code ALL PRIVILEGES} stands for. */
  Set<UserAccount.Grant> all() {
    return Arrays.stream(Privilege.values())
        .filter(privilege -> !privilege.appliesOnlyToCluster() || namespace.isEmpty())
        .map(this::grant)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public String toString() {
    return sql(namespace) + "." + sql(table);
  }

  private static String sql(String name) {
    return name.isEmpty() ? "*" : SqlQuoting.identifier(name);
  }
}
