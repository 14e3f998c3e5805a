package io.arrowraft.sql.command.account;

import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import java.util.Map;
import java.util.Set;

/** A user that has logged in. It loses all privileges when its account is dropped. */
final class AuthenticatedUser implements SqlUser {
  private final AccountCache cache;
  private final String name;
  private final long id;

  AuthenticatedUser(AccountCache cache, UserAccount account) {
    this.cache = cache;
    this.name = account.name();
    this.id = account.id();
  }

  static boolean isAdministrator(UserAccount account) {
    return account.grants().contains(GrantScope.CLUSTER.grant(Privilege.ADMIN));
  }

  @Override
  public String name() {
    return name;
  }

  /** Returns this user's account, or null if it was dropped. */
  UserAccount accountIn(Map<String, UserAccount> users) {
    UserAccount account = users.get(name);
    return account != null && account.id() == id ? account : null;
  }

  private Set<UserAccount.Grant> grants() {
    UserAccount account = accountIn(cache.users());
    return account == null ? Set.of() : account.grants();
  }

  @Override
  public boolean has(Privilege privilege, String namespace, String table) {
    GrantScope scope =
        namespace == null
            ? GrantScope.CLUSTER
            : new GrantScope(namespace, table == null ? "" : table);
    return scope.grant(privilege).isImpliedBy(grants());
  }

  @Override
  public boolean canSee(String namespace, String table) {
    for (UserAccount.Grant grant : grants()) {
      if (grant.namespace().isEmpty()
          || (grant.namespace().equals(namespace)
              && (table == null || grant.table().isEmpty() || grant.table().equals(table)))) {
        return true;
      }
    }
    return false;
  }
}
