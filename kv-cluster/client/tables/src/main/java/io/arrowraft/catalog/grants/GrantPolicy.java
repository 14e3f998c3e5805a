package io.arrowraft.catalog.grants;

import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.catalog.user.UserAccounts;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.runtime.security.GrantAuthority;
import io.arrowraft.runtime.security.GrantAuthority.Denial;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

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

  /** Implements {@link GrantAuthority#hiddenRanges}. */
  List<KeyRange> hiddenFrom(String name) {
    UserAccount account = accounts.users().get(name);
    Privileges user = new Privileges(name, account == null ? Set.of() : account.grants());
    if (user.hasAny(Privileges.Scope.CLUSTER)) {
      return List.of();
    }
    List<KeyRange> accessible = new ArrayList<>(List.of(CatalogKey.ALL));
    Stream.concat(owners.names().keySet().stream(), owners.reservations().keySet().stream())
        .filter(
            id ->
                owners.staged(id).map(staged -> staged.user().equals(name)).orElse(true)
                    && user.hasAny(Privileges.Scope.of(owners.name(id).orElseThrow())))
        .distinct()
        .forEach(id -> accessible.add(KeyRange.prefix(TableKeys.tablePrefix(id))));
    accessible.sort(Comparator.comparing(KeyRange::start));
    List<KeyRange> hidden = new ArrayList<>();
    Bytes from = Bytes.EMPTY;
    for (KeyRange range : accessible) {
      if (!from.equals(range.start())) {
        hidden.add(new KeyRange(from, range.start()));
      }
      from = range.end();
    }
    hidden.add(new KeyRange(from, Bytes.EMPTY));
    return hidden.stream().map(Memcomparable::encode).toList();
  }
}
