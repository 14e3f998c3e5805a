package io.arrowraft.client.internal.grants;

import io.arrowraft.client.internal.table.UserAccount;
import io.arrowraft.client.internal.table.UserAccounts;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.runtime.security.GrantAuthority.Denial;
import java.util.Optional;

/**
 * The users and the owners of table ids at one timestamp. Immutable.
 *
 * @param beganNanos when the read began. Every change that was acknowledged by then is included
 */
record GrantPolicy(
    Timestamp readAt, long beganNanos, UserAccounts.Snapshot accounts, TableOwners owners) {
  /**
   * Returns the grants that restrict a user, or empty if it may do everything. A user with ADMIN
   * could grant itself anything.
   *
   * @throws Denial if there is no such user
   */
  Optional<Privileges> restrictionsOf(String user) {

    UserAccount account = accounts.users().get(user);
    if (account == null) {
      throw new Denial(
          user.isEmpty()
              ? "The stores enforce grants, so a client needs a certificate with a common name."
              : ("The stores enforce grants, and the certificate '%s' has no SQL user. An"
                      + " administrator can run CREATE USER '%1$s' IDENTIFIED BY '...', and then"
                      + " GRANT.")
                  .formatted(user));
    }
    return Optional.of(new Privileges(user, account.grants()))
        .filter(privileges -> !privileges.has(Privileges.Scope.CLUSTER, Privileges.ADMIN));
  }
}
