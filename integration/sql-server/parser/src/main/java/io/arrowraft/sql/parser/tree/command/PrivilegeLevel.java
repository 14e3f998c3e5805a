package io.arrowraft.sql.parser.tree.command;

import java.util.Optional;

/** The {@code ON} clause of {@code GRANT} or {@code REVOKE}. */
public sealed interface PrivilegeLevel {
  /** {@code ON *.*}. */
  record Global() implements PrivilegeLevel {}

  /** {@code ON shop.*}, or {@code ON *} for the current database. */
  record Database(Optional<String> name) implements PrivilegeLevel {}

  /** {@code ON shop.orders}, or {@code ON orders} in the current database. */
  record Table(Optional<String> database, String name) implements PrivilegeLevel {}
}
