package io.arrowraft.runtime.security;

import java.util.Locale;

/**
 * The role of a caller. Each role includes the privileges of the roles declared before it. {@link
 * RoleTable} defines the role that each call requires.
 */
public enum Role {
  /** A caller whose certificate is not on the allow list. */
  STRANGER,
  /** May read metrics and the status of the cluster, but no data and no keys. */
  MONITOR,
  /** May read and write data and query the cluster's status. */
  CLIENT,
  /** May change the cluster's configuration and delete data irreversibly. */
  ADMINISTRATOR,
  /**
   * A store or a placement driver member. May make all calls, including Raft messages and
   * heartbeats.
   */
  MEMBER;

  /** Parses a role name as written in {@code roles.txt}. */
  static Role parse(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
