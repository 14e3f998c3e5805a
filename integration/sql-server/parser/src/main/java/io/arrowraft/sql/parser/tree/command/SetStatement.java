package io.arrowraft.sql.parser.tree.command;

import java.util.List;

/**
 * {@code SET autocommit = 0, NAMES utf8mb4}. For {@code SET PASSWORD}, see {@link
 * AccountStatement.AlterUser}.
 */
public record SetStatement(List<SetItem> items) implements CommandStatement {
  public SetStatement {
    items = List.copyOf(items);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitSet(this);
  }
}
