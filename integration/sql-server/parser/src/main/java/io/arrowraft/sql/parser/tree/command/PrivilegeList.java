package io.arrowraft.sql.parser.tree.command;

import java.util.List;

/** The privileges of {@code GRANT} or {@code REVOKE}. */
public sealed interface PrivilegeList {
  /** {@code ALL [PRIVILEGES]}. */
  record All() implements PrivilegeList {}

  /** {@code SELECT, INSERT}. The list is empty for {@code USAGE}. */
  record Listed(List<Item> items) implements PrivilegeList {
    public Listed {
      items = List.copyOf(items);
    }
  }

  /**
   * {@code REPLICATION CLIENT} or {@code SELECT (id, price)}.
   *
   * @param name in upper case. It is not an enum, because MySQL's plugins can define privileges
   * @param columns empty if the privilege is not restricted to columns
   */
  record Item(String name, List<String> columns) {
    public Item {
      columns = List.copyOf(columns);
    }
  }
}
