package io.arrowraft.catalog.user;

import io.arrowraft.keys.Bytes;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A user and its grants, as the catalog stores them.
 *
 * @param id distinguishes the user from a dropped user of the same name
 * @param password empty if the user has none
 */
public record UserAccount(
    String name, long id, Optional<PasswordHash> password, Set<Grant> grants) {
  public UserAccount {
    grants = Collections.unmodifiableSortedSet(new TreeSet<>(grants));
  }

  /** The result of PBKDF2 with HMAC-SHA256 over a password in UTF-8. */
  public record PasswordHash(int iterations, Bytes salt, Bytes hash) {
    @Override
    public String toString() {
      return "PasswordHash";
    }
  }

  /**
   * A privilege on the objects with a name. Names are compared exactly.
   *
   * @param namespace empty for the whole cluster
   * @param table empty for the whole namespace
   * @param privilege a name such as {@code SELECT}
   */
  public record Grant(String namespace, String table, String privilege)
      implements Comparable<Grant> {
    private static final Comparator<Grant> ORDER =
        Comparator.comparing(Grant::namespace)
            .thenComparing(Grant::table)
            .thenComparing(Grant::privilege);

    /**
     * Returns whether a user's grants include this one, or the same privilege on its namespace or
     * on the cluster.
     */
    public boolean isImpliedBy(Set<Grant> grants) {
      return grants.contains(this)
          || grants.contains(new Grant(namespace, "", privilege))
          || grants.contains(new Grant("", "", privilege));
    }

    @Override
    public int compareTo(Grant other) {
      return ORDER.compare(this, other);
    }
  }

  public UserAccount withPassword(Optional<PasswordHash> newPassword) {
    return new UserAccount(name, id, newPassword, grants);
  }

  public UserAccount withGrants(Set<Grant> newGrants) {
    return new UserAccount(name, id, password, newGrants);
  }
}
